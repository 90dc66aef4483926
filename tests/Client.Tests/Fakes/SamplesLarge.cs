using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>The classic pair with as many virtual services as a site has; one real server is down, and one service has lost all.</summary>
public static class SamplesLarge
{
    public static ClusterStatus Status(string name, int services = 1_000, int servers = 10)
    {
        var status = Samples.Healthy(name);
        var declared = Enumerable.Range(0, services).Select(i => Service(i, servers)).ToList();
        var table = declared.ConvertAll(s => new ServiceReport { Name = s.Name, Protocol = "TCP", Local = $"{Samples.Vip}:{Text(s.Port)}", Scheduler = s.Scheduler, Destinations = [.. s.RealServers.Where(r => !IsDown(s, r)).Select((r, i) => Line(s, r, i))] });
        var checks = declared.SelectMany(s => s.RealServers.Select(r => Check(s, r))).ToList();
        return status with
        {
            Topology = status.Topology with { VirtualServices = declared },
            Nodes = [.. status.Nodes.Select(n => n.Report!.Table.Services.Count == 0 ? n : n with { Report = n.Report with { Table = n.Report.Table with { Services = table }, Checks = checks } })],
        };
    }

    private static VirtualService Service(int i, int servers) => new()
    {
        Name = string.Create(CultureInfo.InvariantCulture, $"shop-{i:000}"),
        Group = "lvs",
        Address = Samples.Vip,
        Port = 1_000 + i,
        Scheduler = "wlc",
        RealServers = [.. Enumerable.Range(1, servers).Select(j => new RealServer { Address = string.Create(CultureInfo.InvariantCulture, $"10.{i / 250}.{i % 250}.{j}") })],
    };

    private static bool IsDown(VirtualService service, RealServer server) =>
        service.Name == "shop-666" || (service.Name == "shop-042" && server.Address.EndsWith(".7", StringComparison.Ordinal));

    private static DestinationReport Line(VirtualService service, RealServer server, int i) => new()
    {
        Remote = $"{server.Address}:{Text(service.Port)}",
        Forward = "Route",
        Weight = 1,
        ActiveConnections = (uint)(service.Port % 97 * i),
        InactiveConnections = (uint)(service.Port % 31),
        Statistics = new IpvsStatistics { Connections = 1_000, ConnectionsPerSecond = (ulong)(service.Port % 23), InBytesPerSecond = (ulong)(service.Port % 23 * 4_100) },
    };

    private static CheckReport Check(VirtualService service, RealServer server) => new()
    {
        Service = service.Name,
        RealServer = $"{server.Address}:{Text(service.Port)}",
        At = Samples.Now.AddSeconds(-1),
        DurationMs = 0.8,
        State = IsDown(service, server) ? CheckState.Down : CheckState.Up,
        Detail = IsDown(service, server) ? Sentence.Text($"connection refused") : "http 200",
    };

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
