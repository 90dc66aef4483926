using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// The peers from whose addresses heartbeats of another cluster arrive. Such packets cannot be authenticated, so they decide nothing and
/// only explain a peer's absence. Safe from any thread.
/// </summary>
internal sealed class OtherClusters
{
    private readonly ConcurrentDictionary<string, Instant> _heardAt = new(StringComparer.Ordinal);

    public void Heard(string peer, Instant now) => _heardAt[peer] = now;

    public bool Has(string peer, TimeSpan within) => _heardAt.TryGetValue(peer, out var at) && LeaseClock.Now < at + within;
}
