using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Relay;

/// <summary>What members tell each other of their reports. A very large table would not pass through the relay in time.</summary>
internal static class RelayedReport
{
    private const int MostServers = 2_000;

    public static NodeReport Of(NodeReport whole) =>
        whole.Checks.Count <= MostServers ? whole : whole with { Table = new() { SyncUnheard = whole.Table.SyncUnheard }, Checks = [] };

    /// <summary>A rollout compares this status with relayed reports, and is itself relayed to its deputy.</summary>
    public static ClusterStatus InEach(ClusterStatus status) => status with
    {
        Nodes = [.. status.Nodes.Select(node => node.Report is { } report ? node with { Report = Of(report) } : node)],
    };
}
