using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Daemon.Monitoring;

/// <summary>The cluster's view for metrics and ordinary users. However often they ask, the members are asked once a second.</summary>
/// <param name="relay">Its own, so that no monitor holds up an operator's command.</param>
internal sealed class MonitoredView(StatusReporter status, RelayClient relay, HandoverMemory handovers)
{
    private static readonly TimeSpan Lasts = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private (ClusterView? View, Instant Until) _latest = (null, Instant.Past);

    /// <summary>Null: the node has no topology yet.</summary>
    public ClusterView? Read()
    {
        lock (_lock)
        {
            if (LeaseClock.Now >= _latest.Until)
                _latest = (handovers.Judge(status.Survey(relay).ViewFrom(status.Report(), status.Topology)), LeaseClock.Now + Lasts);
            return _latest.View;
        }
    }
}
