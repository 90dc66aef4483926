using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Operations;

/// <summary>The sample cluster with five services, each on a port of its own. app17 and app18 serve them all, and have no agent.</summary>
internal static class Farm
{
    public const string App17 = "198.51.100.17";

    public static IReadOnlyList<string> App17Ports { get; } = [.. Enumerable.Range(8001, 5).Select(port => $"{App17}:{port}")];

    public static ClusterTopology Topology { get; } = Named("farm");

    public static ClusterTopology Named(string name) => Samples.Topology(name) with
    {
        VirtualServices = [.. Enumerable.Range(1, 5).Select(number => new VirtualService
        {
            Name = $"s{number}",
            Group = "vip",
            Address = "192.0.2.100",
            Port = 8000 + number,
            RealServers = [new() { Name = "app17", Address = App17 }, new() { Name = "app18", Address = "198.51.100.18" }],
        })],
    };

    /// <summary>lb1 directs, and has just checked all servers.</summary>
    public static ClusterStatus Status(ClusterTopology topology, IEnumerable<string>? down = null, int second = 0) =>
        Pictures.Healthy(topology, "lb1").With("lb1", report => Directing(report, topology, down ?? [], Pictures.Now.AddSeconds(second)));

    public static NodeReport Directing(NodeReport report, ClusterTopology topology, IEnumerable<string> down, DateTimeOffset at)
    {
        var each = topology.VirtualServices.Select(service => report.Directing(service, [.. down])).ToList();
        return report.Serving() with
        {
            At = at,
            Table = new() { Kind = TableKind.Kernel, Services = [.. each.SelectMany(one => one.Table.Services)] },
            Checks = [.. each.SelectMany(one => one.Checks).Select(check => check with { At = at, Detail = "http 503" })],
        };
    }

    public static ClusterTopology WithServers(this ClusterTopology topology, string service, params RealServer[] servers) => topology with
    {
        VirtualServices = [.. topology.VirtualServices.Select(one => one.Name == service ? one with { RealServers = servers } : one)],
    };
}
