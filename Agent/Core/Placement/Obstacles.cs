using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Placement;

/// <summary>What forbids a group on a node.</summary>
internal static class Obstacles
{
    /// <summary>As a fail count: a resource's failure stops the group everywhere until cleanup (onFail: stop).</summary>
    public const int StoppedByFailure = int.MaxValue;

    /// <param name="targets">Where the groups planned before are to run.</param>
    public static List<Obstacle> Of(PlacementInput picture, GroupFacts group, int node, IReadOnlyDictionary<string, int> targets)
    {
        var found = Own(picture, group, node);
        foreach (var constraint in group.Declared.Constraints)
        {
            if (Broken(picture, group, constraint, node, targets) is { } reason)
                found.Add(new Obstacle(reason, constraint.Group));
        }

        return found;
    }

    /// <summary>Without a look at other groups.</summary>
    public static List<Obstacle> Own(PlacementInput picture, GroupFacts group, int node)
    {
        var (facts, declared) = (picture.Nodes[node], group.Declared);
        var found = new List<Obstacle>();
        Add(declared.Disabled, "disabled");
        Add(declared.Unmanaged == true && !group.Running.Contains(node), "unmanaged");
        Add(facts.Witness || (picture.AnyDirector && !facts.Director && NeedsDirector(declared)), "no-role");
        Add(!Allows(declared, facts.Name), "not-preferred");
        Add(!facts.Member, "not-member");
        Add(facts.Standby, "standby");
        Add(facts.Maintenance, "maintenance");
        var state = group.At(node).Eligibility.State;
        var ruledOut = state == EligibilityState.Faulted || (state == EligibilityState.Unready && !group.Running.Contains(node));
        Add(ruledOut, state == EligibilityState.Faulted ? "condition" : "host");
        Add(group.BarredByCopies.Contains(node), "copy-elsewhere");
        Add(group.FailCounts.Contains(StoppedByFailure), "stopped-by-failure");
        if (!ruledOut) // such a node reports failures that it has not had, for the sake of older coordinators
            Add(group.FailCount(node) >= Math.Max(1, declared.MigrationThreshold) && group.FailCount(node) != StoppedByFailure, "failed");
        return found;

        void Add(bool holds, string reason)
        {
            if (holds)
                found.Add(new Obstacle(reason));
        }
    }

    /// <summary>Whether the topology ever lets the node run the group: only then does it check conditions and run notify hooks.</summary>
    public static bool IsCandidate(ClusterTopology topology, Group group, string name) =>
        topology.Nodes.FirstOrDefault(n => n.Name == name) is { } node && Allows(group, name)
        && !(topology.Quorum.Policy == QuorumPolicy.Witness && topology.Quorum.Witness == name)
        && (node.Roles.Contains(NodeRole.Director) || !NeedsDirector(group)
            || !topology.Nodes.Any(n => n.Roles.Contains(NodeRole.Director)));

    public static bool NeedsDirector(Group group) => group.Resources.Any(r => r is IpResource or DirectorResource);

    public static bool Allows(Group group, string node)
    {
        var preference = Preference(group, node);
        return preference is null ? !group.PreferredOnly : preference.Score >= 0;
    }

    public static NodePreference? Preference(Group group, string node)
    {
        foreach (var preference in group.Preferences)
        {
            if (preference.Node == node)
                return preference;
        }

        return null;
    }

    private static string? Broken(PlacementInput picture, GroupFacts group, GroupConstraint constraint, int node, IReadOnlyDictionary<string, int> targets)
    {
        var other = picture.Groups.FirstOrDefault(g => g.Declared.Name == constraint.Group);
        if (other is null || GroupOrder.IsOptional(constraint))
            return null;
        if (other.Declared.OnEveryMember && constraint.Kind == ConstraintKind.With && StartsAfter(picture, other, group))
            return Own(picture, other, node).Count > 0 ? "with" : null;
        if (other.Declared.OnEveryMember)
            return constraint.Kind == ConstraintKind.Apart || !other.Running.Contains(node) ? Word(constraint.Kind) : null;
        var target = targets.GetValueOrDefault(constraint.Group, -1);
        var broken = constraint.Kind switch
        {
            ConstraintKind.With => target != node,
            ConstraintKind.Apart => target == node,
            _ => target < 0 && targets.ContainsKey(constraint.Group),
        };
        return broken ? Word(constraint.Kind) : null;
    }

    private static bool StartsAfter(PlacementInput picture, GroupFacts clone, GroupFacts group) => clone.Declared.Constraints.Count > 0
        && GroupOrder.Follows(
            clone.Declared.Name, group.Declared.Name, name => picture.Groups.FirstOrDefault(g => g.Declared.Name == name)?.Declared);

    private static string Word(ConstraintKind kind) => kind switch
    {
        ConstraintKind.With => "with",
        ConstraintKind.Apart => "apart",
        _ => "after",
    };
}
