using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Which other groups a start or stop waits for.</summary>
internal sealed partial class Coordinator
{
    /// <summary>The groups without which this one does not run. Clones look after themselves.</summary>
    private List<Standing> Dependencies(Group group, Dictionary<string, Standing> standings)
    {
        var needed = new List<Standing>();
        foreach (var constraint in group.Constraints)
        {
            if (node.Order.Requires(group, constraint) && standings.TryGetValue(constraint.Group, out var other)
                && !other.Group.OnEveryMember)
                needed.Add(other);
        }

        return needed;
    }

    /// <summary>A stop waits for all dependents, so the last group of a chain has to learn that the first one is leaving.</summary>
    private void PassOnStops(Dictionary<string, Standing> standings)
    {
        foreach (var group in node.Topology.Groups)
        {
            if (!group.OnEveryMember && standings[group.Name] is { Stands: false, LosesDependency: false })
                PassOnStop(group, standings);
        }
    }

    private void PassOnStop(Group group, Dictionary<string, Standing> standings)
    {
        foreach (var other in node.Related(group.Name))
        {
            if (other.OnEveryMember || other.Unmanaged == true || !node.Order.Requires(other, group.Name)
                || standings[other.Name] is not { Stands: true, Silent.IsEmpty: true } standing
                || node.Declared(standing.Keeper) is { Maintenance: true })
                continue;
            standing.LosesDependency = true;
            PassOnStop(other, standings);
        }
    }

    /// <summary>A group that must stop before this one. No clone: it takes no orders, and stops when this one does.</summary>
    private Group? Dependent(Group group, Dictionary<string, Standing> standings) => node.Related(group.Name).FirstOrDefault(other =>
        !other.OnEveryMember && standings[other.Name] is { Running.IsEmpty: false } standing
        && (node.Order.Requires(other, group.Name)
            || (other.Constraints.Any(c => c.Group == group.Name && GroupOrder.IsOptional(c))
                && standing.Keeper != standing.Target && IsUnderWay(other.Name, standings))));

    /// <summary>A clone that this group needs and that is starting somewhere for the first time, so no operator is needed yet.</summary>
    private string? StartingClone(Group group, Dictionary<string, Standing> standings) => group.Constraints.FirstOrDefault(constraint =>
        node.Order.Requires(group, constraint) && standings.GetValueOrDefault(constraint.Group) is { Group.OnEveryMember: true } clone
        && !(clone.Running - clone.Leaving - clone.StartedAt).IsEmpty && _desks[constraint.Group].IsWithoutFailures)?.Group;

    /// <summary>A group that this one could start without, and that is worth waiting for; null: none.</summary>
    private string? StartsFirst(Group group, Desk desk, int target, Dictionary<string, Standing> standings)
    {
        foreach (var constraint in group.Constraints)
        {
            if (!standings.TryGetValue(constraint.Group, out var other))
                continue;
            var first = !GroupOrder.IsOptional(constraint) ? Promotes(group, other.Group) && CopyStarts(other.Group, desk)
                : other.Group.OnEveryMember ? StateAt(target, constraint.Group) == GroupState.Starting
                : other is { Target: >= 0, Started: false } && IsUnderWay(constraint.Group, standings);
            if (first)
                return constraint.Group;
        }

        desk.AwaitsCopySince = Instant.Never;
        return null;
    }

    /// <summary>
    /// Its start or stop needs nothing but a bounded time. An optional order must not tie a group to one that waits for fencing or for
    /// an operator.
    /// </summary>
    private bool IsUnderWay(string group, Dictionary<string, Standing> standings)
    {
        for (var steps = 0; steps < standings.Count; steps++)
        {
            var wait = _reports.TryGetValue(group, out var last) ? last.Wait : Wait.None;
            if (standings[group].Group.Unmanaged == true)
                return false;
            if (wait is not { For: "dependency" or "dependents", On: { } next } || !standings.TryGetValue(next, out var other))
            {
                return wait.For is null or "start" or "reports" or "promises" or "no-candidate"
                    || (wait.For == "stop-elsewhere" && !standings[group].Running.IsEmpty);
            }

            if (other.Group.OnEveryMember)
                return other.Settling;
            group = next;
        }

        return false;
    }

    private static bool Promotes(Group group, Group clone) =>
        clone.OnEveryMember && group.Resources.OfType<PrimaryResource>().Any(primary => clone.Resources.Any(r => r.Name == primary.Of));

    /// <summary>A copy reports its promotion score when it has started, and the last one to start may have the newest data.</summary>
    private bool CopyStarts(Group clone, Desk desk)
    {
        var due = false;
        foreach (var (i, candidate) in _plan.First(placement => placement.Group.Declared.Name == clone.Name).Candidates.Index())
        {
            if (candidate.Verdict != "chosen")
                continue;
            var state = StateAt(node.Roster.IndexOf(node.Topology.Nodes[i].Name), clone.Name);
            if (state == GroupState.Starting)
                return true;
            due |= state == GroupState.Stopped;
        }

        if (!due)
            return false;
        // A member begins as soon as it has a lease. One that does not is held up by something else.
        desk.AwaitsCopySince = Instant.Min(desk.AwaitsCopySince, node.Now);
        var until = desk.AwaitsCopySince + node.Deadtime;
        if (until > node.Now)
            NextDeadline = Instant.Min(NextDeadline, until);
        return until > node.Now;
    }
}
