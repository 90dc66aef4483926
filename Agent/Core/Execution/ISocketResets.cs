using System.Net;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// Resets the connections of local programs on VIPs that are about to leave. A client that only waits for an answer would never learn of
/// the move. One thread calls both methods in turn, and neither blocks.
/// </summary>
public interface ISocketResets
{
    bool IsEnabled { get; }

    /// <param name="done">Called from any thread, also after a failure.</param>
    void Begin(IReadOnlySet<IPAddress> vips, ClusterTopology topology, Action done);

    /// <summary>The VIP filter has closed, so no more resets would get out.</summary>
    void Finish();
}
