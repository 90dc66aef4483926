using System.Text.Json;
using ClusterPortal.Benchmarks.Checks;
using ClusterPortal.Benchmarks.Dashboard;

namespace ClusterPortal.Benchmarks.Calls;

/// <summary>The everyday REST routes, to the last byte of the answer, and the pages, until their circuit has drawn them.</summary>
internal sealed class PortalCalls(CallSite site) : IDisposable
{
    private const string Cluster = $"clusters/{CallLoad.Cluster}";

    private static readonly string[] FleetRoutes = ["clusters", "audit"];

    private static readonly string[] ClusterRoutes =
    [
        "status", "topology", "nodes", "groups", "virtual-services", "virtual-services/s0", "virtual-services/s0/real-servers",
        "virtual-services/s0/traffic", "revisions", "revisions/N", "events", "incidents", "availability", "alerts", "operations",
        "readiness", "ipvs", "drift", "export/yaml", "export/keepalived",
    ];

    private static readonly string[] FleetPages = ["", "alerts", "audit"];

    private static readonly string[] ClusterPages =
    [
        "", "/services", "/services/s0", "/nodes", "/nodes/n1", "/events", "/incidents", "/operations", "/revisions", "/revisions/N",
        "/topology", "/what-if", "/alerting", "/settings",
    ];

    private readonly HttpClient _api = new() { BaseAddress = new Uri(site.Portal.Url, "api/v1/") };
    private readonly HttpClient _browser = new() { BaseAddress = site.Portal.Url };
    private string _cookie = "";
    private (string Body, string? ETag) _topology;
    private long _revision;

    public async Task SignInAsync()
    {
        _api.DefaultRequestHeaders.Authorization = new("Bearer", site.Portal.Token);
        _cookie = await BenchUser.SignInAsync(_api, _browser, CancellationToken.None);
    }

    public IEnumerable<Call> Routes()
    {
        var server = $"virtual-services/s0/real-servers/{CallLoad.Machine(0)}:{ChecksBenchmark.Port}";
        return
        [
            Get("/metrics", "/metrics"),
            .. FleetRoutes.Select(route => Get(route, route)),
            .. ClusterRoutes.Select(route => Get(route, $"{Cluster}/{route}")),
            Send("PUT topology, unchanged", HttpMethod.Put, "topology", () => _topology.Body),
            Send("PATCH real server, dryRun", HttpMethod.Patch, $"{server}?dryRun=true", NewWeight),
            Send("PATCH real server", HttpMethod.Patch, server, NewWeight) with { IsChange = true },
        ];

        string NewWeight() => $$"""{ "weight": {{site.NewWeight()}} }""";
    }

    public IEnumerable<Call> Pages() => FleetPages.Concat(ClusterPages.Select(page => Cluster + page)).Select(Page);

    public void Dispose()
    {
        _api.Dispose();
        _browser.Dispose();
    }

    private Call Get(string name, string path) => Reading($"REST: GET {name}", path, async exactPath =>
    {
        await using var answer = await _api.GetStreamAsync(exactPath);
        await answer.CopyToAsync(Stream.Null);
    });

    private Call Send(string name, HttpMethod method, string route, Func<string> body) =>
        new($"REST: {name}", () => site.Portal.AskAsync(method, $"{Cluster}/{route}", body(), _topology.ETag, CancellationToken.None))
        {
            Prepare = async () => _topology = await ReadAsync($"{Cluster}/topology"),
        };

    private Call Page(string path) => Reading($"page: /{path}", path, async exactPath =>
    {
        await using var page = await OpenPage.OpenAsync(site.Portal.Url, _browser, _cookie, exactPath, CancellationToken.None);
    });

    /// <param name="path">/N stands for the newest revision.</param>
    private Call Reading(string name, string path, Func<string, Task> read) =>
        new(name, () => read(path.Replace("/N", $"/{_revision}", StringComparison.Ordinal)))
        {
            Prepare = async () => _revision = JsonElement.Parse((await ReadAsync(Cluster)).Body).GetProperty("revision").GetInt64(),
        };

    private Task<(string Body, string? ETag)> ReadAsync(string path) =>
        site.Portal.AskAsync(HttpMethod.Get, path, json: null, etag: null, CancellationToken.None);
}
