using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Placement;

/// <summary>What forbids a group on a node.</summary>
internal static class Obstacles
{
    /// <param name=ObstacleKind.Targets>Where the groups planned before are to run.</param>
    public static List<Obstacle> Of(PlacementInput input, GroupFacts group, int node, IReadOnlyDictionary<string, int> targets)
    {
        var found = Own(input, group, node);
        foreach (var constraint in group.Declared.Constraints)
        {
            if (Broken(input, group, constraint, node, targets) is { } kind)
                found.Add(new Obstacle(kind, constraint.Group));
        }

        return found;
    }

    /// <summary>Those that do not depend on other groups.</summary>
    public static List<Obstacle> Own(PlacementInput input, GroupFacts group, int node)
    {
        var (facts, declared) = (input.Nodes[node], group.Declared);
        var found = new List<Obstacle>();
        Add(declared.Disabled, ObstacleKind.Disabled);
        Add(declared.Unmanaged == true && !group.Running.Contains(node), ObstacleKind.Unmanaged);
        Add(facts.Witness || (input.AnyDirector && !facts.Director && Candidacy.NeedsDirector(declared)), ObstacleKind.NoRole);
        Add(!Candidacy.Allows(declared, facts.Name), ObstacleKind.NotPreferred);
        Add(!facts.Member, ObstacleKind.NotMember);
        Add(facts.Standby, ObstacleKind.Standby);
        Add(facts.Maintenance, ObstacleKind.Maintenance);
        var state = group.At(node).Eligibility.State;
        var ruledOut = state == EligibilityState.Faulted || (state == EligibilityState.Unready && !group.Running.Contains(node));
        Add(ruledOut, state == EligibilityState.Faulted ? ObstacleKind.Condition : ObstacleKind.Host);
        Add(group.BarredByCopies.Contains(node), ObstacleKind.CopyElsewhere);
        Add(group.FailCounts.Contains(GroupEntry.StoppedByFailure), ObstacleKind.StoppedByFailure);
        var failures = group.FailCount(node);
        if (!ruledOut) // under 0.7.0, such a node reports failures that it has not had
            Add(failures >= Backoff.Threshold(declared) && failures != GroupEntry.StoppedByFailure, ObstacleKind.Failed);
        return found;

        void Add(bool holds, ObstacleKind kind)
        {
            if (holds)
                found.Add(new Obstacle(kind));
        }
    }

    private static ObstacleKind? Broken(
        PlacementInput input, GroupFacts group, GroupConstraint constraint, int node, IReadOnlyDictionary<string, int> targets)
    {
        var other = input.Groups.FirstOrDefault(g => g.Declared.Name == constraint.Group);
        if (other is null || GroupOrder.IsOptional(constraint))
            return null;
        if (other.Declared.OnEveryMember && constraint.Kind == ConstraintKind.With && StartsAfter(input, other, group))
            return Own(input, other, node).Count > 0 ? ObstacleKind.With : null;
        if (other.Declared.OnEveryMember && constraint.Kind == ConstraintKind.Apart)
            return other.Declared.Disabled || !Candidacy.Allows(other.Declared, input.Nodes[node].Name) ? null : ObstacleKind.Apart;
        if (other.Declared.OnEveryMember)
            return other.Running.Contains(node) ? null : KindOf(constraint.Kind);
        var target = targets.GetValueOrDefault(constraint.Group, -1);
        var broken = constraint.Kind switch
        {
            ConstraintKind.With => target != node,
            ConstraintKind.Apart => target == node && !other.AwaitsOperator,
            _ => target < 0 && targets.ContainsKey(constraint.Group),
        };
        return broken ? KindOf(constraint.Kind) : null;
    }

    private static bool StartsAfter(PlacementInput input, GroupFacts clone, GroupFacts group) => clone.Declared.Constraints.Count > 0
        && GroupOrder.Follows(
            clone.Declared.Name, group.Declared.Name, name => input.Groups.FirstOrDefault(g => g.Declared.Name == name)?.Declared);

    private static ObstacleKind KindOf(ConstraintKind kind) => kind switch
    {
        ConstraintKind.With => ObstacleKind.With,
        ConstraintKind.Apart => ObstacleKind.Apart,
        _ => ObstacleKind.After,
    };
}
