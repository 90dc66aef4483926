using System.Diagnostics;
using ClusterPortal.Benchmarks.Dashboard;
using ClusterPortal.Benchmarks.Fleet;
using ClusterPortal.Server.Tests;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Scale;

/// <summary>How long a portal takes to answer, at a usual size and at ten times that. The nodes are simulated.</summary>
internal sealed class PortalScaleBenchmark(BenchPortal portal, HttpClient api, HttpClient browser, CancellationToken limit)
{
    private const int Runs = 3;

    private static readonly ClusterSize[] Sizes =
    [
        new("25 groups", Groups: 25), new("255 groups", Groups: 255),
        new("100 VIPs", Vips: 100), new("1,000 VIPs", Vips: 1_000 - Runs),
        new("100 real servers", Servers: 100), new("1,000 real servers", Servers: 1_000),
        new("6 nodes", Nodes: 6), new("64 nodes", Nodes: 64),
        new("64 nodes and 255 groups", Nodes: 64, Groups: 255),
    ];

    /// <param name="row">A part of the labels of the rows to measure.</param>
    public static async Task RunAsync(string program, string row)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(30));
        using var folder = new TemporaryFolder();
        await using var database = new BenchDatabase();
        await database.StartAsync();
        using var portal = new BenchPortal(program, database, folder[""], isFirst: true);
        await portal.StartAsync(limit.Token);
        await portal.ReadyAsync(limit.Token);
        using var api = new HttpClient { BaseAddress = new Uri(portal.Url, "api/v1/") };
        api.DefaultRequestHeaders.Authorization = new("Bearer", portal.Token);
        using var browser = new HttpClient { BaseAddress = portal.Url };
        await BenchUser.SignInAsync(api, browser, limit.Token);

        var benchmark = new PortalScaleBenchmark(portal, api, browser, limit.Token);
        await benchmark.MeasureAsync(new("warm-up", Groups: 100));
        var rows = new List<string>();
        foreach (var size in Sizes.Where(size => size.Label.Contains(row, StringComparison.Ordinal)))
            rows.Add(await benchmark.MeasureAsync(size));
        await Console.Out.WriteLineAsync(Figures.Table("scale-portal", "In the portal, ms | Plan | Apply | Status | Status page", rows));
    }

    private static NodeReport WithVipsAndServers(NodeReport report, ClusterTopology topology)
    {
        var isOwner = report.Node == topology.Nodes[0].Name;
        var addresses = topology.Groups.SelectMany(group => group.Resources).OfType<IpResource>()
            .Select(vip => new AddressReport { Address = vip.Address, Set = isOwner, GateOpen = isOwner });
        report = report with { Addresses = [.. addresses] };
        return topology.VirtualServices is [var service] ? report.Directing(service) : report;
    }

    private async Task<string> MeasureAsync(ClusterSize size)
    {
        await Console.Error.WriteLineAsync($"Measuring {size.Label}");
        var topology = size.Topology();
        var path = $"clusters/{topology.Name}";
        var (_, etag) = await portal.AskAsync(HttpMethod.Post, "clusters", CanonicalJson.Write(topology), etag: null, limit);
        var nodes = await StartNodesAsync(topology);

        var status = await MedianMsAsync(nodes, _ => api.GetStringAsync($"{path}/status", limit));
        var page = await MedianMsAsync(nodes, _ => OpenStatusPageAsync(path));
        var plan = await MedianMsAsync(nodes, _ => PutAsync("dryRun=true", addedVips: 1));
        var apply = await MedianMsAsync(nodes, async run => etag = (await PutAsync("allow=none", addedVips: run)).ETag);

        foreach (var node in nodes)
            await node.DisposeAsync();
        return FormattableString.Invariant($"{size.Label} | {plan:0} | {apply:0} | {status:0} | {page:0}");

        Task<(string Body, string? ETag)> PutAsync(string query, int addedVips) =>
            portal.AskAsync(HttpMethod.Put, $"{path}/topology?{query}", CanonicalJson.Write(size.Topology(addedVips)), etag, limit);
    }

    private async Task<List<PlayedNode>> StartNodesAsync(ClusterTopology topology)
    {
        var nodes = new List<PlayedNode>();
        foreach (var declared in topology.Nodes)
        {
            var node = await PlayedNode.StartAsync(portal.Url, api, topology, declared.Name, limit);
            node.Complete = report => WithVipsAndServers(report, topology);
            nodes.Add(node);
        }

        return nodes;
    }

    private async Task OpenStatusPageAsync(string path)
    {
        var html = await browser.GetStringAsync(path, limit);
        if (!html.Contains($"{VipCluster.Numbered(0, ipv6: false)}", StringComparison.Ordinal))
            throw new InvalidOperationException($"The page {path} shows no VIP.");
    }

    /// <summary>New reports come before each request, so that no answer is a cached one.</summary>
    private static async Task<double> MedianMsAsync(List<PlayedNode> nodes, Func<int, Task> request)
    {
        var times = new List<double>();
        for (var run = 1; run <= Runs; run++)
        {
            await Task.WhenAll(nodes.Select(node => node.ReportAsync()));
            var began = Stopwatch.GetTimestamp();
            await request(run);
            times.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        return times.Order().ElementAt(Runs / 2);
    }
}
