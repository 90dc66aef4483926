using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Dashboard;

/// <summary>What the portal and its pages cost, and how soon somebody sees what has happened.</summary>
/// <param name="process">The portal's process id.</param>
/// <param name="cases">Each is the number of open dashboards of one measurement, or <see cref="Fleet"/>.</param>
internal sealed class DashboardBenchmark(Uri portal, string token, int process, string dataDirectory, IReadOnlyList<string> cases)
    : IAsyncDisposable
{
    private const string Fleet = "fleet";
    private const int Sights = 50;
    private const string Followed = "bench-followed";
    private const string Large = "bench-large";

    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(10);

    private static readonly string[] Pages =
    [
        "", $"clusters/{Followed}", $"clusters/{Followed}/nodes", $"clusters/{Followed}/groups", $"clusters/{Followed}/services", $"clusters/{Followed}/connectivity", $"clusters/{Followed}/failover",
        $"clusters/{Followed}/events", $"clusters/{Followed}/operations", $"clusters/{Followed}/drift", $"clusters/{Followed}/topology", $"clusters/{Followed}/settings", $"clusters/{Followed}/revisions",
        $"clusters/{Followed}/what-if",
        $"clusters/{Large}", $"clusters/{Large}/services", $"clusters/{Large}/services/s500", $"clusters/{Large}/drift", $"clusters/{Large}/topology", $"clusters/{Large}/settings", $"clusters/{Large}/revisions/1", $"clusters/{Large}/what-if",
        "new", "import", "access", "audit", "help",
    ];

    private readonly HttpClient _http = new() { BaseAddress = new Uri(portal, "/api/v1/"), Timeout = TimeSpan.FromMinutes(2) };
    private readonly HttpClient _person = new(new SocketsHttpHandler { UseCookies = false });
    private readonly List<PlayedNode> _nodes = [];
    private readonly List<OpenPage> _pages = [];
    private readonly List<string> _clusters = [];

    private IEnumerable<int> Dashboards => cases.Where(one => one != Fleet).Select(one => int.Parse(one, CultureInfo.InvariantCulture));

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        var cookie = await BenchUser.SignInAsync(_http, _person, cancellationToken);
        _person.DefaultRequestHeaders.Add("Cookie", cookie);
        await using var browser = await Browser.StartAsync(portal, cookie);
        if (Dashboards.Any())
            await MeasureOneClusterAsync(browser, cookie, cancellationToken);
        if (!cases.Contains(Fleet, StringComparer.Ordinal))
            return;
        await ClosePlayersAsync();
        await DeleteClustersAsync(cancellationToken);
        await using var fleet = new FleetPagesBenchmark(portal, _http, dataDirectory, Spent);
        await fleet.RunAsync(browser, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await ClosePlayersAsync();
        _http.Dispose();
        _person.Dispose();
    }

    private async Task MeasureOneClusterAsync(Browser browser, string cookie, CancellationToken cancellationToken)
    {
        var followed = Topology(Followed, nodes: 4, services: 10);
        await CreateAsync(followed, cancellationToken);
        await MeasureDocumentsAsync(cancellationToken);
        foreach (var node in followed.Nodes)
            _nodes.Add(await PlayedNode.StartAsync(portal, _http, followed, node.Name, cancellationToken));

        await MeasurePagesAsync(browser);
        await SwaggerBenchmark.RunAsync(browser);
        await MeasureSightAsync(browser, cookie, cancellationToken);
        await MeasureScrollAsync(browser, cancellationToken);
    }

    private async Task ClosePlayersAsync()
    {
        foreach (var page in _pages)
            await page.DisposeAsync();
        foreach (var node in _nodes)
            await node.DisposeAsync();
        _pages.Clear();
        _nodes.Clear();
    }

    private async Task MeasureDocumentsAsync(CancellationToken cancellationToken)
    {
        var large = Topology(Large, nodes: 16, services: 1_000, servers: 10);
        await CreateAsync(large, cancellationToken);
        var changed = large with { VirtualServices = [.. large.VirtualServices.Select((s, i) => i % 100 == 0 ? s with { Scheduler = "rr" } : s)] };
        Say("plan of a change, 16 nodes with 1,000 services of 10 real servers", await RepeatAsync(() => _http.PutAsync($"clusters/{Large}/topology?dryRun=true", Json(changed), cancellationToken)));

        var rules = string.Concat(Enumerable.Range(0, 5_000).Select(i => string.Create(CultureInfo.InvariantCulture, $"-A -t 10.{i / 250}.{i % 250}.1:80 -s wlc\n-a -t 10.{i / 250}.{i % 250}.1:80 -r 192.0.2.21:80 -g -w 1\n")));
        var import = new { name = "bench-import", files = (object[])[new { name = "ipvsadm.rules", content = Convert.ToBase64String(Encoding.ASCII.GetBytes(rules)) }] };
        Say("import of 5,000 services, preview", await RepeatAsync(() => _http.PostAsJsonAsync("import?dryRun=true", import, cancellationToken)));
        await CreateAsync(Topology("bench-exported", nodes: 3, services: 5_000), cancellationToken);
        Say("export of 5,000 services", await RepeatAsync(() => _http.GetAsync("clusters/bench-exported/export/ipvsadm", cancellationToken)));
    }

    private static async Task MeasurePagesAsync(Browser browser)
    {
        await Console.Out.WriteLineAsync("\n| page | first paint | answers clicks | bytes |\n|---|---|---|---|");
        await browser.FirstSightAsync(Pages[0]); // the portal's first page is compiled meanwhile
        foreach (var path in Pages)
        {
            var seen = await browser.FirstSightAsync(path);
            await Console.Out.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"| /{path} | {seen[0]:0} ms | {seen[1]:0} ms | {seen[2]:N0} |"));
        }
    }

    /// <summary>From an agent's report of a fault to the frame in which the Status page shows it, with others on that page.</summary>
    private async Task MeasureSightAsync(Browser browser, string cookie, CancellationToken cancellationToken)
    {
        await Console.Out.WriteLineAsync("\n| open dashboards | event to screen, p50 / p99 / worst | processor of the portal, idle | resident |\n|---|---|---|---|", cancellationToken);
        var page = await browser.OpenAsync($"clusters/{Followed}");
        foreach (var count in Dashboards)
        {
            while (_pages.Count < count - 1)
                _pages.Add(await OpenPage.OpenAsync(portal, _person, cookie, $"clusters/{Followed}", cancellationToken));
            await Task.Delay(Quiet, cancellationToken);
            var (before, began) = (Spent(), Stopwatch.GetTimestamp());
            await Task.Delay(Quiet, cancellationToken);
            var busy = (Spent() - before) / Stopwatch.GetElapsedTime(began);
            var took = new List<double>();
            for (var i = 0; i < Sights; i++)
            {
                var fault = $"fault-{count}-{i}.";
                await Browser.WatchAsync(page, fault);
                await Task.Delay(TimeSpan.FromMilliseconds(200 + (37 * i % 300)), cancellationToken); // at any moment between two reports
                var told = (DateTimeOffset.UtcNow - DateTimeOffset.UnixEpoch).TotalMilliseconds;
                await _nodes[1].FailAsync(fault);
                took.Add(await Browser.SeenAsync(page).WaitAsync(TimeSpan.FromMinutes(1), cancellationToken) - told);
            }

            await Console.Out.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"| {count} | {At(took, 0.5):0} / {At(took, 0.99):0} / {took.Max():0} ms | {busy:0.0 %} | {ResidentMegabytes()} MB |"), cancellationToken);
        }

        await page.Context.CloseAsync();
    }

    private async Task MeasureScrollAsync(Browser browser, CancellationToken cancellationToken)
    {
        for (var i = 0; i < 50; i++)
            await _nodes[2].TellAsync(Enumerable.Range(0, 200).Select(j => $"old-{i}-{j}"), cancellationToken);
        var page = await browser.OpenAsync($"clusters/{Followed}/events");
        while (await page.EvaluateAsync<bool>("() => { const older = document.querySelector('.actions.end button'); older?.click(); return !!older; }") && await RowsAsync(page) < 10_000)
            await Task.Delay(TimeSpan.FromMilliseconds(300), cancellationToken);
        var frames = (await Browser.ScrollAsync(page)).ToList();
        var rows = await RowsAsync(page);
        await Console.Out.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"\nscroll through {rows:N0} events in five seconds: {frames.Count} frames, p50 / p99 / longest {At(frames, 0.5):0} / {At(frames, 0.99):0} / {frames.Max():0} ms"), cancellationToken);
    }

    /// <summary>Of the longest list, by its height.</summary>
    private static Task<int> RowsAsync(Microsoft.Playwright.IPage page) => page.EvaluateAsync<int>(
        """
        () => {
          const list = [...document.querySelectorAll('.scroll')].sort((a, b) => b.scrollHeight - a.scrollHeight)[0];
          return Math.round(list.scrollHeight / list.querySelector('tbody tr:nth-child(2)').offsetHeight);
        }
        """);

    private static async Task<List<double>> RepeatAsync(Func<Task<HttpResponseMessage>> ask)
    {
        var took = new List<double>();
        for (var i = 0; i < 6; i++)
        {
            var began = Stopwatch.GetTimestamp();
            using var answer = await ask();
            if (!answer.IsSuccessStatusCode)
                throw new InvalidOperationException(await answer.Content.ReadAsStringAsync());
            if (i > 0) // the first compiles
                took.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        return took;
    }

    private async Task CreateAsync(ClusterTopology topology, CancellationToken cancellationToken)
    {
        using var answer = await _http.PostAsync("clusters", Json(topology), cancellationToken);
        if (!answer.IsSuccessStatusCode)
            throw new InvalidOperationException(await answer.Content.ReadAsStringAsync(cancellationToken));
        _clusters.Add(topology.Name);
    }

    /// <summary>These clusters have no agents and no past, so they would head the fleet's list without an availability.</summary>
    private async Task DeleteClustersAsync(CancellationToken cancellationToken)
    {
        foreach (var name in _clusters)
        {
            using var topology = await _http.GetAsync($"clusters/{name}/topology", cancellationToken);
            using var request = new HttpRequestMessage(HttpMethod.Delete, $"clusters/{name}?force=true");
            request.Headers.IfMatch.Add(topology.Headers.ETag!);
            using var answer = await _http.SendAsync(request, cancellationToken);
            answer.EnsureSuccessStatusCode();
        }
    }

    private static StringContent Json(ClusterTopology topology) => new(CanonicalJson.Write(topology), Encoding.UTF8, "application/json");

    private static ClusterTopology Topology(string name, int nodes, int services, int servers = 2) => new()
    {
        Name = name,
        Nodes = [.. Enumerable.Range(1, nodes).Select(i => new Node { Name = $"n{i}", Roles = [NodeRole.Director], Addresses = [new NodeAddress("lan", $"192.0.2.{i}")] })],
        Paths = [new HeartbeatPath { Name = "lan", Kind = PathKind.Unicast }],
        Groups = [new Group { Name = "vip", Resources = [new IpResource { Name = "address", Address = "192.0.2.100" }, new DirectorResource { Name = "table" }] }],
        VirtualServices = [.. Enumerable.Range(0, services).Select(i => new VirtualService { Name = $"s{i}", Group = "vip", Address = "192.0.2.100", Port = 1_000 + i, RealServers = [.. Enumerable.Range(201, servers).Select(j => new RealServer { Address = $"192.0.2.{j}" })] })],
    };

    private static void Say(string what, List<double> took) => Console.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what}: median {At(took, 0.5):0} ms, longest {took.Max():0} ms"));

    private static double At(List<double> values, double share) => values.Order().ElementAt((int)(values.Count * share));

    private TimeSpan Spent()
    {
        using var there = Process.GetProcessById(process);
        return there.TotalProcessorTime;
    }

    private long ResidentMegabytes()
    {
        using var there = Process.GetProcessById(process);
        return there.WorkingSet64 >> 20;
    }
}
