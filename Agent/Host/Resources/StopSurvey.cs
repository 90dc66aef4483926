using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>
/// Tells the core how long the stop of this node's slowest group may take. The peers must know that before the node is cut off, so the
/// groups that it may start count too. This also fetches the OCF agents' metadata ahead of a failover.
/// </summary>
internal sealed class StopSurvey(string node, ActionTimeouts timeouts, StartedResources started, Action<NodeInput> tell) : IDisposable
{
    /// <summary>Nothing announces the edit of a unit.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Worker _worker = new("stop limits");
    private volatile ClusterTopology? _latest;

    public void Follow(ClusterTopology topology)
    {
        var isFirst = _latest is null;
        _latest = topology;
        _worker.Post(isFirst ? LookAndRepeat : Look);
    }

    public void Dispose() => _worker.Dispose();

    private void LookAndRepeat()
    {
        Look();
        _worker.PostAt(LeaseClock.Now + Interval, LookAndRepeat);
    }

    private void Look()
    {
        var topology = _latest!;
        var groups = topology.Groups.Where(group => Planner.IsCandidate(topology, group, node)).ToList();
        var leaving = started.Read().Where(run => !groups.Exists(group => Covers(group, run)));
        var longestMs = groups.Concat(leaving).Select(StopMs).DefaultIfEmpty().Max();
        tell(new LongestStopChanged(TimeSpan.FromMilliseconds(longestMs)));
    }

    private static bool Covers(Group declared, Group run) =>
        run.Resources.All(running => declared.Resources.Any(resource => Planner.SameRun(resource, running)));

    private long StopMs(Group group) =>
        group.Resources.Where(resource => !resource.EndsWithLease).Sum(service => (long)timeouts.InForce(service).StopTimeoutMs);
}
