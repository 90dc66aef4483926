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

    public static NodeReport AddTo(NodeReport report, ClusterTopology topology, SimulatedChecks? checks = null) =>
        topology.MayDirect(report.Node) && ReachOf(report.Node, checks) is var reaches ? report with
        {
            Table = new()
            {
                Kind = TableKind.Kernel,
                Services = [.. Services(topology).Select(service => Row(service, reaches, checks?.HasConnections == true))],
            },
            Checks = [.. Services(topology).SelectMany(service => service.RealServers.Select(server => new CheckReport
            {
                Service = service.Name,
                RealServer = IpvsCompiler.ServerName(service, server),
                State = Passes(service, server, reaches(server)) ? CheckState.Up : CheckState.Down,
            }))],
        } : report;

    public static Func<RealServer, bool> ReachOf(string node, SimulatedChecks? checks) => server => checks?.Reaches(node, server) != false;

    /// <summary>A director with this topology passes a new connection to a server that answers.</summary>
    /// <param name="asked">As the client knows it. Only its protocol, address and port count.</param>
    public static bool Forwards(ClusterTopology topology, VirtualService asked, Func<RealServer, bool> reaches, bool orFallback) =>
        Services(topology).Exists(service =>
            (service.Protocol, service.Address, service.Port) == (asked.Protocol, asked.Address, asked.Port)
            && (Taking(service, reaches).Any() || (orFallback && service is { Fallback: not null, Check.Type: not CheckType.Off })));

    public static List<VirtualService> Services(ClusterTopology topology) =>
        Held.GetValue(topology, t => [.. t.Groups.Where(group => !group.Disabled).SelectMany(group => IpvsCompiler.ServicesOf(t, group))]);

    private static bool Passes(VirtualService service, RealServer server, bool isReached) => (server.Check ?? service.Check).Type switch
    {
        CheckType.On => true,
        CheckType.Off => false,
        _ => isReached && !server.Address.StartsWith(DeadNetwork, StringComparison.Ordinal),
    };

    private static IEnumerable<RealServer> Taking(VirtualService service, Func<RealServer, bool> reaches) =>
        service.RealServers.Where(server => server is { Weight: > 0, Drain: false } && Passes(service, server, reaches(server)));

    private static ServiceReport Row(VirtualService service, Func<RealServer, bool> reaches, bool hasConnections) => new()
    {
        Name = service.Name,
        Protocol = "TCP",
        Local = $"{service.Address}:{service.Port}",
        Scheduler = service.Scheduler,
        Destinations = [.. Taking(service, reaches).Concat(service.RealServers.Where(server => server.Drain && hasConnections))
            .Select(server => new DestinationReport
            {
                Remote = IpvsCompiler.ServerName(service, server),
                Forward = "Route",
                Weight = server.Drain ? 0 : (uint)server.Weight,
                ActiveConnections = server.Drain ? 1u : 0,
            })],
    };
}
