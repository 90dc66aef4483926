using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Which other groups a start or stop waits for.</summary>
internal sealed class GroupDependencies(
    StepContext step, ClusterConfig cluster, MemberReports members, PlanReport report, WakeUp wakeUp, Func<AttributeTable> attributes)
{
    /// <summary>By group: since when its promotion has waited for a copy whose start has not begun.</summary>
    private readonly Dictionary<string, Instant> _awaitsCopySince = new(StringComparer.Ordinal);
    private Dictionary<string, GroupInView> _groups = [with(StringComparer.Ordinal)];

    /// <summary>A stop waits for all dependents, so it is first passed on to the last group of each chain.</summary>
    public void Update(Dictionary<string, GroupInView> groups)
    {
        _groups = groups;
        foreach (var declared in cluster.Topology.Groups)
        {
            if (!declared.OnEveryMember && groups[declared.Name] is { Stays: false, LosesDependency: false })
                PassOnStop(declared.Name);
            else if (groups[declared.Name].Restarting)
                PassOnStop(declared.Name, forRestart: true);
        }
    }

    /// <summary>The groups without which this one does not run. Clones are left out, because they take no orders.</summary>
    public List<GroupInView> NeededBy(GroupInView group)
    {
        var needed = new List<GroupInView>();
        foreach (var constraint in group.Declared.Constraints)
        {
            if (cluster.Order.Requires(group.Declared, constraint) && _groups.TryGetValue(constraint.Group, out var other)
                && !other.Declared.OnEveryMember)
                needed.Add(other);
        }

        return needed;
    }

    /// <summary>
    /// The members that owe a report of a group which this one's constraints lead to. Without it that group is planned as if it ran
    /// nowhere, so this one's target means nothing yet.
    /// </summary>
    public NodeSet UnreportedBelow(GroupInView group)
    {
        var below = new List<GroupInView> { group };
        for (var i = 0; i < below.Count; i++)
        {
            foreach (var constraint in below[i].Declared.Constraints)
            {
                if (!_groups.TryGetValue(constraint.Group, out var other) || below.Contains(other))
                    continue;
                if (!other.Unreported.IsEmpty)
                    return other.Unreported;
                below.Add(other);
            }
        }

        return NodeSet.None;
    }

    /// <summary>A group that must stop before this one. Never a clone: its own node stops that.</summary>
    public string? StopsFirst(GroupInView group) => cluster.Related(group.Name).FirstOrDefault(declared =>
        !declared.OnEveryMember && _groups[declared.Name] is { Running.IsEmpty: false } other
        && (cluster.Order.Requires(declared, group.Name)
            || (declared.Constraints.Any(c => c.Group == group.Name && GroupOrder.IsOptional(c))
                && other.Owner != other.Target && IsUnderWay(other))))?.Name;

    /// <summary>A clone that this group needs and that is starting somewhere for the first time, so no operator is needed yet.</summary>
    public string? StartingClone(GroupInView group) => group.Declared.Constraints.FirstOrDefault(constraint =>
        cluster.Order.Requires(group.Declared, constraint)
        && _groups.GetValueOrDefault(constraint.Group) is { Declared.OnEveryMember: true } clone
        && !(clone.Running - clone.Leaving - clone.StartedOn).IsEmpty && clone.History.IsWithoutFailures)?.Group;

    /// <summary>A group that this one could start without, and that is worth waiting for; null: none.</summary>
    public string? StartsFirst(GroupInView group)
    {
        foreach (var constraint in group.Declared.Constraints)
        {
            if (!_groups.TryGetValue(constraint.Group, out var other))
                continue;
            var first = !GroupOrder.IsOptional(constraint) ? PromotesByScore(group.Declared, other.Declared) && AwaitsCopy(group, other)
                : other.Declared.OnEveryMember ? members.StateOf(group.Target, other.Name) == GroupState.Starting
                : other is { Target: >= 0, Started: false } && IsUnderWay(other);
            if (first)
                return other.Name;
        }

        _awaitsCopySince.Remove(group.Name);
        return null;
    }

    /// <summary>Where the copies are compared, the comparison waits for those that are starting, and has its own deadline.</summary>
    private bool PromotesByScore(Group group, Group clone) => clone.OnEveryMember && group.Resources.OfType<PrimaryResource>().Any(role =>
        clone.Resources.Any(r => r.Name == role.Of) && !new CopyComparison(attributes(), role.Of, []).HasDeadline);

    private void PassOnStop(string group, bool forRestart = false)
    {
        foreach (var declared in cluster.Related(group))
        {
            if (declared.OnEveryMember || declared.Unmanaged == true || !cluster.Order.Requires(declared, group)
                || (forRestart && !GroupOrder.RestartsWith(declared, group))
                || _groups[declared.Name] is not { Stays: true, Unreported.IsEmpty: true } other
                || cluster.Declared(other.Owner) is { Maintenance: true })
                continue;
            other.LosesDependency = true;
            PassOnStop(other.Name);
        }
    }

    /// <summary>
    /// Its start or stop needs nothing but a bounded time. An optional order must not tie a group to one that waits for fencing or for
    /// an operator.
    /// </summary>
    private bool IsUnderWay(GroupInView group)
    {
        for (var steps = 0; steps < _groups.Count; steps++)
        {
            if (group.Declared.Unmanaged == true)
                return false;
            var wait = report.LastWait(group.Name);
            if (wait is not { Reason: WaitReason.Dependency or WaitReason.Dependents, On: { } next }
                || !_groups.TryGetValue(next, out var other))
            {
                return wait.Reason is WaitReason.None or WaitReason.Start or WaitReason.Reports or WaitReason.Grants
                        or WaitReason.NoCandidate
                    || (wait.Reason == WaitReason.StopElsewhere && !group.Running.IsEmpty);
            }

            if (other.Declared.OnEveryMember)
                return other.InTransition;
            group = other;
        }

        return false;
    }

    /// <summary>A copy reports its promotion score when it has started, and the last one to start may have the newest data.</summary>
    private bool AwaitsCopy(GroupInView group, GroupInView clone)
    {
        var due = false;
        foreach (var (i, candidate) in clone.Plan.Candidates.Index())
        {
            if (candidate.Verdict != CandidateVerdict.Chosen)
                continue;
            var state = members.StateOf(cluster.Roster.IndexOf(cluster.Topology.Nodes[i].Name), clone.Name);
            if (state == GroupState.Starting)
                return true;
            due |= state == GroupState.Stopped;
        }

        if (!due)
            return false;
        // A member begins as soon as it has a lease. One that does not is held up by something else.
        _awaitsCopySince.TryAdd(group.Name, step.Now);
        var until = _awaitsCopySince[group.Name] + cluster.Deadtime;
        if (until > step.Now)
            wakeUp.By(until);
        return until > step.Now;
    }
}
