using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>Reasons why clients may not be served although every virtual address has its owner.</summary>
public static class Balancing
{
    /// <summary>The director holds virtual services in a simulated table, which forwards no packet.</summary>
    public static bool IsSimulated(NodeReport report) =>
        report.Table is { Kind: TableKind.Memory, Forwarded: not true, Services.Count: > 0 } && IsActive(report);

    /// <summary>
    /// Real servers that still get connections from this director, on a lost node, without a good check since it was lost.
    /// </summary>
    public static IEnumerable<string> Unconfirmed(ClusterTopology topology, NodeReport report)
    {
        var lost = report.Peers.Where(p => !p.Up).ToLookup(p => p.Node, StringComparer.Ordinal);
        if (lost.Count == 0 || !IsActive(report))
            yield break;
        var nodes = new ServerNodes(topology);
        var checks = report.Checks.ToLookup(c => (c.Service, c.RealServer));
        var weighted = report.Table.Services.SelectMany(s => s.Destinations.Where(d => d.Weight > 0).Select(d => (s.Name, d.Remote)))
            .ToHashSet();
        foreach (var service in topology.VirtualServices)
        {
            foreach (var server in service.RealServers)
            {
                if (lost[nodes.Of(server) ?? ""].FirstOrDefault() is not { } peer)
                    continue;
                var name = IpvsCompiler.ServerName(service, server);
                var aliveUntil = peer.LastHeardMs is { } silence ? report.At.AddMilliseconds(topology.Timing.KeepaliveMs - silence)
                    : default;
                var known = (server.Check ?? service.Check).Type is not CheckType.On
                    && checks[(service.Name, name)].Any(c =>
                    c.State is CheckState.Down || (c.State is CheckState.Up && c.At > aliveUntil));
                if (!known && weighted.Contains((service.Name, name)))
                    yield return name;
            }
        }
    }

    private static bool IsActive(NodeReport report) => report.HeldAddresses().Any();
}
