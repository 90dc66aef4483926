using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Copies that nobody ordered. A group starts where they run, which adopts them, or it does not start.</summary>
internal sealed class CopyCheck(
    StepContext step, ClusterConfig cluster, MemberReports members, LocalGroups local, GroupProbes probes, WakeUp wakeUp)
{
    /// <summary>By group: the probe round that the next start waits for, and until when.</summary>
    private readonly Dictionary<string, (uint Round, Instant Until)> _requests = new(StringComparer.Ordinal);

    /// <summary>By group: the members that ran it last, and until when their stop counts as a probe.</summary>
    private readonly Dictionary<string, (NodeSet Nodes, Instant CountsUntil)> _ran = new(StringComparer.Ordinal);

    public void NoteRunning(GroupInView group)
    {
        if (!group.Running.IsEmpty)
            _ran[group.Name] = (group.Running, Instant.Never);
        else if (_ran.TryGetValue(group.Name, out var ran) && ran.CountsUntil == Instant.Never)
            _ran[group.Name] = (ran.Nodes, step.Now + cluster.Deadtime);
    }

    /// <summary>The last check before a start order: the other candidates have probed the group, and none has a copy.</summary>
    public Wait? BeforeStart(GroupInView group, int target) => AwaitProbes(group, target) ?? InTheWay(group, target);

    /// <summary>The target of a planned move adds a large group's VIPs while the owner still serves.</summary>
    public Wait? BeforeStop(GroupInView group) =>
        group.Target >= 0 && group.Target != group.Owner && group.Running.Count == 1 && group.StartedOn.Contains(group.Owner)
            && local.Get(group.Name).Probe.Resources.Staged.Count > 0
            ? AwaitRound(group, NodeSet.Of(group.Target), failed: false, stagesOn: group.Target)
            : null;

    /// <summary>Each start order uses up its probe round.</summary>
    public void NoteStart(string group) => _requests.Remove(group);

    /// <summary>
    /// A member has a copy beside which the group must not start on the target; -1 as the target: anywhere. If the target has the same
    /// copies, its start adds none. That is allowed unless the group holds data, which two copies may have damaged.
    /// </summary>
    public Wait? InTheWay(GroupInView group, int target)
    {
        var probed = local.Get(group.Name).Probe.Resources;
        if (probed.All.Count == 0)
            return null;
        var adopted = target < 0 || probed.HoldsData ? 0 : members.ReportOf(target, group.Name).Probe.Copies;
        foreach (var member in members.All)
        {
            if (member != target && (members.ReportOf(member, group.Name).Probe.Copies & ~adopted) != 0)
                return new Wait(WaitReason.Copy, cluster.Name(member));
        }

        return null;
    }

    /// <summary>
    /// The positions of the nodes that a copy rules out. A primary role follows the best data, never a copy of its service.
    /// </summary>
    public NodeSet Barred(GroupInView group, int[] nodes)
    {
        var barred = NodeSet.None;
        if (!group.Running.IsEmpty || InTheWay(group, -1) is null || group.Declared.Resources.Any(r => r is PrimaryResource))
            return barred;
        for (var i = 0; i < nodes.Length; i++)
        {
            if (members.All.Contains(nodes[i]) && InTheWay(group, nodes[i]) is not null)
                barred = barred.With(i);
        }

        return barred;
    }

    /// <summary>A group that may stay is not stopped for a move whose start would be refused.</summary>
    public Wait? PreventsMove(GroupInView group) =>
        group is { MayStay: true, Target: >= 0, Running.Count: 1 } && group.Target != group.Owner && group.StartedOn.Contains(group.Owner)
            ? InTheWay(group, group.Target)
            : null;

    private Wait? AwaitProbes(GroupInView group, int target)
    {
        var (probers, failed) = (NodeSet.None, false);
        var ran = _ran.GetValueOrDefault(group.Name);
        foreach (var member in members.All)
        {
            var report = members.ReportOf(member, group.Name);
            if (ran.Nodes.Contains(member) && step.Now < ran.CountsUntil)
                failed |= report.State == GroupState.Failed; // it has just reported its stop, so it need not probe
            else if (report.Probe.State != ProbeState.None)
                probers = probers.With(member);
        }

        // A copy on the target is not a second one, so the failover of a pair waits for nothing.
        if ((failed ? probers : probers.Without(target)).IsEmpty)
            return null;
        return local.Get(group.Name).Probe.Resources.All.Count == 0 ? null : AwaitRound(group, probers, failed);
    }

    private Wait? AwaitRound(GroupInView group, NodeSet probers, bool failed, int? stagesOn = null)
    {
        var own = local.Get(group.Name);
        if (!_requests.TryGetValue(group.Name, out var request) || request.Until + cluster.Deadtime < step.Now)
        {
            var until = step.Now + own.Probe.Resources.Timeout(failed);
            _requests[group.Name] = request = (probes.RequestRound(own, stagesOn is { } target ? (target, until) : null), until);
        }

        foreach (var member in probers)
        {
            if (step.Now >= request.Until || !members.ReportOf(member, group.Name).Probe.Owes(request.Round))
                continue;
            wakeUp.By(request.Until);
            return new Wait(WaitReason.Reports, cluster.Name(member));
        }

        return null;
    }
}
