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

    public static NodeReport AddTo(NodeReport report, ClusterTopology topology, bool reachesServers = true) =>
        topology.MayDirect(report.Node) ? report with
        {
            Table = new() { Kind = TableKind.Kernel, Services = [.. Services(topology).Select(service => Row(service, reachesServers))] },
            Checks = [.. Services(topology).SelectMany(service => service.RealServers.Select(server => new CheckReport
            {
                Service = service.Name,
                RealServer = IpvsCompiler.ServerName(service, server),
                State = Passes(service, server, reachesServers) ? CheckState.Up : CheckState.Down,
            }))],
        } : report;

    /// <summary>A director with this topology passes a new connection to a server that answers.</summary>
    /// <param name="asked">As the client knows it. Only its protocol, address and port count.</param>
    public static bool Forwards(ClusterTopology topology, VirtualService asked, bool reachesServers, bool orFallback) =>
        Services(topology).Exists(service =>
            (service.Protocol, service.Address, service.Port) == (asked.Protocol, asked.Address, asked.Port)
            && (Taking(service, reachesServers).Any() || (orFallback && service is { Fallback: not null, Check.Type: not CheckType.Off })));

    public static List<VirtualService> Services(ClusterTopology topology) =>
        Held.GetValue(topology, t => [.. t.Groups.Where(group => !group.Disabled).SelectMany(group => IpvsCompiler.ServicesOf(t, group))]);

    private static bool Passes(VirtualService service, RealServer server, bool isReached) => (server.Check ?? service.Check).Type switch
    {
        CheckType.On => true,
        CheckType.Off => false,
        _ => isReached && !server.Address.StartsWith(DeadNetwork, StringComparison.Ordinal),
    };

    private static IEnumerable<RealServer> Taking(VirtualService service, bool reachesServers) =>
        service.RealServers.Where(server => server is { Weight: > 0, Drain: false } && Passes(service, server, reachesServers));

    private static ServiceReport Row(VirtualService service, bool reachesServers) => new()
    {
        Name = service.Name,
        Protocol = "TCP",
        Local = $"{service.Address}:{service.Port}",
        Scheduler = service.Scheduler,
        Destinations = [.. Taking(service, reachesServers)
            .Select(server => new DestinationReport
            {
                Remote = IpvsCompiler.ServerName(service, server),
                Forward = "Route",
                Weight = (uint)server.Weight,
            })],
    };
}
