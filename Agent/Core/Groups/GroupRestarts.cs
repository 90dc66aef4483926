using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// Restarts in place. One waits until the groups that restart with it have stopped. Like any start, it then waits for probes: a resource
/// that has vanished here may run elsewhere by now.
/// </summary>
internal sealed class GroupRestarts(
    StepContext step, ClusterConfig cluster, PeerTable peers, LocalGroups groups, GroupControl control, GroupProbes probes,
    StopLimits stopLimits)
{
    /// <summary>When the next deferred restart stops waiting.</summary>
    public Instant NextDeadline
    {
        get
        {
            var next = Instant.Never;
            foreach (var group in groups.All)
            {
                if (group is { State: GroupState.Started, DeferredRestart: { } deferred })
                    next = Instant.Min(next, deferred.Until);
            }

            return next;
        }
    }

    /// <summary>
    /// A clone cannot if it is promoted or passes its restart on: the groups above it stop first, and it starts again as any clone does.
    /// </summary>
    public bool CanRestartInPlace(LocalGroup group) =>
        !(group.Resources.Any(r => r is OcfResource { Promotable: true }) && groups.IsNeeded(group))
        && !(group.Declared is { OnEveryMember: true } && Dependents(group).Any(other => !groups.Get(other.Name).Idle));

    /// <summary>A VIP without carrier cannot wait for dependents: this node may not hear of their stop, while a peer takes over.</summary>
    public bool CanMend(LocalGroup group, GroupFailure failure) =>
        CanRestartInPlace(group) && !(failure.LacksCarrier && Dependents(group).Any());

    public void Take(RestartRequested request)
    {
        if (groups.Find(request.Group) is not { State: GroupState.Started, Hold: null, Resources: [var first, ..] } group)
            return;
        if (CanRestartInPlace(group))
            Restart(group, first.Name);
        else
            control.Stop(group, StopReason.Operator);
    }

    public void Restart(LocalGroup group, string resource)
    {
        var from = group.Resources.FirstOrDefault(r => r.Name == resource || r.Name == group.DeferredRestart?.Resource)?.Name ?? resource;
        if (group.Declared is not { OnEveryMember: false } || !Dependents(group).Any())
        {
            RestartAfterProbes(group, from, passesOn: false);
            return;
        }

        var stopsMs = cluster.Topology.Groups.Where(other => GroupOrder.Follows(other.Name, group.Name, cluster.Group))
            .Sum(other => stopLimits.Anywhere(other).TotalMilliseconds);
        group.DeferredRestart = new(from, Round: null, step.Now + cluster.Deadtime + TimeSpan.FromMilliseconds(stopsMs), PassesOn: true);
        step.Changed = true;
    }

    private void RestartAfterProbes(LocalGroup group, string from, bool passesOn)
    {
        var until = step.Now + group.Probe.Resources.Timeout(afterFailure: true);
        if (ProbedBits(group, from) == 0 || !peers.AnyReports(group.Name, report => report.Probe.State != ProbeState.None))
            control.Restart(group, from, passesOn);
        else
            group.DeferredRestart = new(from, probes.RequestRound(group), until, passesOn);
    }

    /// <summary>Carries a deferred restart out once its waits have ended or timed out.</summary>
    public void Advance(LocalGroup group)
    {
        if (group.DeferredRestart is { } deferred)
            Advance(group, deferred);
    }

    private void Advance(LocalGroup group, DeferredRestart deferred)
    {
        var (resource, round, until, passesOn) = deferred;
        if (group.State == GroupState.Starting || (group.State == GroupState.Started && step.Now < until && MustWait(group, round)))
            return;
        group.DeferredRestart = null;
        if (group.State != GroupState.Started || group.Resources.All(r => r.Name != resource))
            return;
        if (round is null)
            RestartAfterProbes(group, resource, passesOn);
        else if (peers.AnyReports(group.Name, report => (report.Probe.Copies & ProbedBits(group, resource)) != 0))
            control.Stop(group, StopReason.CopyElsewhere);
        else
            control.Restart(group, resource, passesOn);
    }

    private bool MustWait(LocalGroup group, uint? round) => round is { } asked
        ? peers.AnyReports(group.Name, report => report.Probe.Owes(asked))
        : Dependents(group).Any(other => WillStop(other.Name));

    /// <summary>No order stops a group that is blocked, or on a node in maintenance.</summary>
    private bool WillStop(string group)
    {
        foreach (var node in peers.Up)
        {
            if (IsActive(peers[node].ReportOf(group)?.State) && cluster.Declared(node) is not { Maintenance: true })
                return true;
        }

        return IsActive(groups.Get(group).State) && !cluster.Maintenance;
    }

    private static bool IsActive(GroupState? state) => state is GroupState.Starting or GroupState.Started or GroupState.Stopping;

    private IEnumerable<Group> Dependents(LocalGroup group) =>
        cluster.Related(group.Name).Where(other => other.Unmanaged != true && GroupOrder.RestartsWith(other, group.Name));

    private static int ProbedBits(LocalGroup group, string from) =>
        group.Probe.Resources.Bits(group.Resources.SkipWhile(resource => resource.Name != from));
}
