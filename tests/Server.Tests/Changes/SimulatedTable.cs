using System.Runtime.CompilerServices;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>A director's table and checks, which the simulated agent lacks. Checks have their result at once.</summary>
internal static class SimulatedTable
{
    /// <summary>No real server answers in this network.</summary>
    public const string DeadNetwork = "10.9.9.";

    private static readonly ConditionalWeakTable<ClusterTopology, List<VirtualService>> Held = [];

    public static NodeReport AddTo(NodeReport report, ClusterTopology topology) =>
        topology.Nodes.Any(node => node.Name == report.Node && node.Roles.Contains(NodeRole.Director)) ? report with
        {
            Table = new() { Kind = TableKind.Kernel, Services = [.. Services(topology).Select(Row)] },
            Checks = [.. Services(topology).SelectMany(service => service.RealServers.Select(server => new CheckReport
            {
                Service = service.Name,
                RealServer = IpvsCompiler.ServerName(service, server),
                State = Answers(server) ? CheckState.Up : CheckState.Down,
            }))],
        } : report;

    /// <summary>A director with this topology passes a new connection to a server that answers.</summary>
    public static bool Forwards(ClusterTopology topology, string address, int port) =>
        Services(topology).Exists(service => service.Address == address && service.Port == port && service.RealServers.Any(Takes));

    public static List<VirtualService> Services(ClusterTopology topology) =>
        Held.GetValue(topology, t => [.. t.Groups.Where(group => !group.Disabled).SelectMany(group => IpvsCompiler.ServicesOf(t, group))]);

    private static bool Answers(RealServer server) => !server.Address.StartsWith(DeadNetwork, StringComparison.Ordinal);

    private static bool Takes(RealServer server) => Answers(server) && server is { Weight: > 0, Drain: false };

    private static ServiceReport Row(VirtualService service) => new()
    {
        Name = service.Name,
        Protocol = "TCP",
        Local = $"{service.Address}:{service.Port}",
        Scheduler = service.Scheduler,
        Destinations = [.. service.RealServers.Where(Takes)
            .Select(server => new DestinationReport
            {
                Remote = IpvsCompiler.ServerName(service, server),
                Forward = "Route",
                Weight = (uint)server.Weight,
            })],
    };
}
