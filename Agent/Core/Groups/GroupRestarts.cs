using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Restarts in place. Like any start, one waits for probes: a resource that has vanished here may run elsewhere by now.</summary>
internal sealed class GroupRestarts(StepContext step, PeerTable peers, LocalGroups groups, GroupControl control, GroupProbes probes)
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

    /// <summary>A promoted copy cannot: the groups above it stop first, and it starts again as any clone does.</summary>
    public bool CanRestartInPlace(LocalGroup group) =>
        !(group.Resources.Any(r => r is OcfResource { Promotable: true }) && groups.IsNeeded(group));

    public void Take(RestartRequested request)
    {
        if (groups.Find(request.Group) is not { State: GroupState.Started, Resources: [var first, ..] } group)
            return;
        if (CanRestartInPlace(group))
            RestartAfterProbes(group, first.Name);
        else
            control.Stop(group, StopReason.Operator);
    }

    public void RestartAfterProbes(LocalGroup group, string resource)
    {
        var from = group.Resources.FirstOrDefault(r => r.Name == resource || r.Name == group.DeferredRestart?.Resource)?.Name ?? resource;
        if (ProbedBits(group, from) == 0 || !peers.AnyReports(group.Name, report => report.Probe.State != ProbeState.None))
            control.Restart(group, from);
        else
            group.DeferredRestart = (from, probes.RequestRound(group), step.Now + group.Probe.Resources.Timeout(afterFailure: true));
    }

    /// <summary>Carries a deferred restart out once its probes have answered or timed out.</summary>
    public void Advance(LocalGroup group)
    {
        if (group.DeferredRestart is { } deferred)
            Advance(group, deferred.Resource, deferred.Round, deferred.Until);
    }

    private void Advance(LocalGroup group, string resource, uint round, Instant until)
    {
        if (group.State == GroupState.Starting
            || (group.State == GroupState.Started && step.Now < until && peers.AnyReports(group.Name, report => report.Probe.Owes(round))))
            return;
        group.DeferredRestart = null;
        if (group.State != GroupState.Started || group.Resources.All(r => r.Name != resource))
            return;
        if (peers.AnyReports(group.Name, report => (report.Probe.Copies & ProbedBits(group, resource)) != 0))
            control.Stop(group, StopReason.CopyElsewhere);
        else
            control.Restart(group, resource);
    }

    private static int ProbedBits(LocalGroup group, string from) =>
        group.Probe.Resources.Bits(group.Resources.SkipWhile(resource => resource.Name != from));
}
