using System.Diagnostics;
using System.Globalization;
using System.Text;
using ClusterPortal.Server.Tests;
using ClusterPortal.Shared.Topology;
using Microsoft.Playwright;

namespace ClusterPortal.Benchmarks.Dashboard;

/// <summary>How soon Clusters and the search answer, for many reporting pairs with three years of daily outages.</summary>
/// <param name="api">As an admin.</param>
/// <param name="spent">The portal's processor time so far.</param>
internal sealed class FleetPagesBenchmark(Uri portal, HttpClient api, string dataDirectory, Func<TimeSpan> spent) : IAsyncDisposable
{
    private const int Clusters = 300;
    private const int Visits = 5;
    private const int Searches = 20;
    private const string Rows = "#clusters tbody tr.cluster";

    /// <summary>Longer than the portal keeps a cluster's sums, so that each visit reads the database.</summary>
    private static readonly TimeSpan BetweenVisits = TimeSpan.FromSeconds(31);

    /// <summary>Does something in the page, and gives the milliseconds until the first frame in which each condition holds.</summary>
    private const string Timer =
        """
        ([action, conditions]) => {
          const began = performance.now();
          const until = condition => new Promise(done => {
            const holds = new Function('return ' + condition);
            const look = () => holds() ? done(performance.now() - began) : requestAnimationFrame(look);
            requestAnimationFrame(look);
          });
          new Function(action)();
          return Promise.all(conditions.map(until));
        }
        """;

    private readonly List<PlayedNode> _nodes = [];

    /// <summary>Of a processor, for the agents' reports alone.</summary>
    private double _idleShare;

    public async Task RunAsync(Browser browser, CancellationToken cancellationToken)
    {
        for (var i = 0; i < Clusters; i++)
            await AddAsync(Pair(i), cancellationToken);
        var today = DateOnly.FromDateTime(DateTime.UtcNow);
        await new PastAvailability(dataDirectory, "group:vip", "service:http").AddAsync(today.AddYears(-3), today, outageSeconds: 5);

        await Console.Out.WriteLineAsync($"\n| {Clusters} clusters | median / worst | portal's processor, without reports | load |", cancellationToken);
        await Console.Out.WriteLineAsync("|---|---|---|---|", cancellationToken);
        var page = await browser.OpenAsync("");
        await MeasureClustersAsync(page, cancellationToken);
        await MeasureSearchAsync(page);
        await Console.Out.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"Reports take {_idleShare:0 %} of a processor."), cancellationToken);
        await page.Context.CloseAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
            await node.DisposeAsync();
    }

    private async Task MeasureClustersAsync(IPage page, CancellationToken cancellationToken)
    {
        var listed = $"document.querySelector('{Rows}')";
        var summed = $"{listed} && [...document.querySelectorAll('{Rows} .num')].slice(0, 10).every(sum => sum.textContent.includes('%'))";
        var visits = new List<Sample>();
        for (var i = 0; i < Visits; i++)
        {
            await page.EvaluateAsync("Blazor.navigateTo('audit')");
            await page.WaitForSelectorAsync(Rows, new() { State = WaitForSelectorState.Detached });
            var before = spent();
            await Task.Delay(BetweenVisits, cancellationToken);
            _idleShare = (spent() - before) / BetweenVisits;
            visits.Add(await TimeAsync(page, "Blazor.navigateTo('./')", listed, summed));
        }

        Say("Clusters, the rows", visits, condition: 0);
        Say("Clusters, the availability of the rows in view", visits, condition: 1);
    }

    private async Task MeasureSearchAsync(IPage page)
    {
        await page.Keyboard.PressAsync("/");
        var searches = new List<Sample>();
        for (var i = 0; i < Searches; i++)
        {
            var wanted = Pair(i * (Clusters / Searches));
            var address = wanted.VirtualServices[0].RealServers[^1].Address;
            var type = $"const box = document.querySelector('#search input'); box.value = '{address}';"
                + "box.dispatchEvent(new Event('input', { bubbles: true }))";
            searches.Add(await TimeAsync(page, type, $"document.querySelector('#search .cluster')?.textContent === '{wanted.Name}'"));
        }

        Say("the search for a real server's address", searches, condition: 0);
    }

    private async Task<Sample> TimeAsync(IPage page, string action, params string[] conditions)
    {
        var before = spent();
        var began = Stopwatch.GetTimestamp();
        var took = await page.EvaluateAsync<double[]>(Timer, new object[] { action, conditions }).WaitAsync(TimeSpan.FromMinutes(1));
        var forReports = _idleShare * Stopwatch.GetElapsedTime(began);
        return new(took, (spent() - before - forReports).TotalMilliseconds);
    }

    private static void Say(string what, List<Sample> samples, int condition)
    {
        var took = samples.Select(sample => sample.TookMs[condition]).Order().ToList();
        var processor = samples.Select(sample => sample.ProcessorMs).Order().ElementAt(samples.Count / 2);
        var load = File.ReadAllText("/proc/loadavg").Split(' ')[0];
        Console.Out.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"| {what} | {took[took.Count / 2]:0} / {took[^1]:0} ms | {processor:0} ms | {load} |"));
    }

    private async Task AddAsync(ClusterTopology pair, CancellationToken cancellationToken)
    {
        using var document = new StringContent(CanonicalJson.Write(pair), Encoding.UTF8, "application/json");
        using var answer = await api.PostAsync("clusters", document, cancellationToken);
        if (!answer.IsSuccessStatusCode)
            throw new InvalidOperationException(await answer.Content.ReadAsStringAsync(cancellationToken));
        var service = pair.VirtualServices[0];
        foreach (var node in pair.Nodes)
        {
            var isOwner = node == pair.Nodes[0];
            var played = await PlayedNode.StartAsync(portal, api, pair, node.Name, cancellationToken);
            played.Complete = report => report.Directing(service) with
            {
                Addresses = [new() { Address = service.Address!, Set = isOwner, GateOpen = isOwner }],
            };
            _nodes.Add(played);
        }
    }

    private static ClusterTopology Pair(int number)
    {
        string Address(int host) => $"10.{number / 250}.{number % 250}.{host}";
        Node Director(int i) => new() { Name = $"lb{number}-{i}", Roles = [NodeRole.Director], Addresses = [new("lan", Address(i))] };
        return new()
        {
            Name = $"bench-{number:000}",
            Quorum = new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
            Nodes = [Director(1), Director(2)],
            Paths = [new HeartbeatPath { Name = "lan", Kind = PathKind.Unicast }],
            Groups =
            [
                new()
                {
                    Name = "vip",
                    Resources = [new IpResource { Name = "ip", Address = Address(100) }, new DirectorResource { Name = "table" }],
                },
            ],
            VirtualServices =
            [
                new()
                {
                    Name = "http", Group = "vip", Address = Address(100), Port = 80,
                    RealServers = [.. Enumerable.Range(201, 10).Select(host => new RealServer { Address = Address(host) })],
                },
            ],
        };
    }

    /// <param name="TookMs">For each condition.</param>
    private sealed record Sample(double[] TookMs, double ProcessorMs);
}
