using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Daemon.Monitoring;
using ClusterPortal.Server.Tests.Real;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Monitoring;

/// <summary>Real agents with their metrics ports, a real portal and a real Prometheus.</summary>
public sealed class RealMonitoringTests(ITestOutputHelper output) : IAsyncLifetime, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cpm");
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<HostRelay> _relays = [];
    private readonly IPEndPoint _prometheus = new(Loopback.Next(), 9090);
    private RealCluster _cluster = null!;

    public Task InitializeAsync()
    {
        _cluster = new() { AgentSettings = HostRelay.AgentSettings };
        _relays.Add(HostRelay.ToPortal(_cluster));
        _relays.AddRange(_cluster.Network.Hosts.Select(host => HostRelay.ToAgent(_cluster, host)));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        output.WriteLine(_cluster.Logs());
        _relays.ForEach(relay => relay.Dispose());
        await _cluster.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    public void Dispose() => _client.Dispose();

    [RootFact]
    [Trait("Suite", "soak")]
    public async Task An_agent_serves_metrics_without_the_portal_past_stuck_clients_and_after_a_restart()
    {
        await _cluster.StartAsync();
        await _cluster.EndPortalAsync("KILL");
        var stuck = Enumerable.Range(0, MetricsServer.MostConnections + 1).Select(_ => new TcpClient()).ToList();
        foreach (var client in stuck)
            await client.ConnectAsync(IPEndPoint.Parse(_relays[1].Address));

        string[] owner =
        [
            "clusterportal_agent_portal_connected{cluster=\"real\",node=\"a\"} 0",
            "clusterportal_vip_held{cluster=\"real\",node=\"a\",vip=\"10.88.0.50\"} 1",
            "clusterportal_peer_up{cluster=\"real\",node=\"a\",peer=\"b\"} 1",
            "clusterportal_group_enabled{cluster=\"real\",group=\"vip\"} 1",
        ];
        var scrape = await ScrapeAsync(1, owner);
        Assert.Empty(await Promtool.FindingsAsync(scrape));
        Assert.Matches("clusterportal_group_starts_total{.*} [2-9]", scrape);

        await File.AppendAllTextAsync(_cluster.SettingsOf(1), "\nwatchdgo = /dev/watchdog\n");
        var restart = await Child.RunAsync(0, [.. AgentProgram.Command, "restart", "--state-dir", _cluster.StateOf(1)]);
        Assert.Matches(@"warning: .*, line \d+ is ignored", restart);
        await ScrapeAsync(1, owner);
        stuck.ForEach(client => client.Dispose());
        _cluster.AssertUnharmed();
    }

    [RootFact]
    [Trait("Suite", "soak")]
    [Trait("Retry", "allowed")]
    public async Task Every_dashboard_query_has_data_and_the_rules_see_a_dead_node_without_the_portal()
    {
        using var prometheus = await StartPrometheusAsync();
        await _cluster.StartAsync();
        await prometheus.SaysAsync("Server is ready");
        await QueryAsync("clusterportal_failovers_total");
        await _cluster.DoAsync(OperationKind.Move, new { group = "vip", target = "b" });
        await QueryAsync("clusterportal_failovers_total > 0");

        var dashboard = JsonNode.Parse(await File.ReadAllTextAsync(Promtool.Shipped("grafana-dashboard.json")))!;
        var queries = dashboard["panels"]!.AsArray().SelectMany(p => p!["targets"]?.AsArray() ?? [])
            .Select(t => (string)t!["expr"]!).ToList();
        Assert.NotEmpty(queries);
        foreach (var query in queries)
        {
            await QueryAsync(query.Replace("$cluster", "real", StringComparison.Ordinal)
                .Replace("$__rate_interval", "1m", StringComparison.Ordinal));
        }

        // Rules become pending at once, and fire only after a minute or more.
        await EveryRuleEvaluatesAsync();
        await NoCriticalAlertAsync(_ => true);
        await _cluster.EndPortalAsync("KILL");
        _cluster.KillAgent(3);
        await QueryAsync("ALERTS{alertname=\"ClusterPortalAbsent\"}");
        await QueryAsync("ALERTS{alertname=\"ClusterPortalProblem\",cluster=\"real\",code=\"node-lost\"}");
        await NoCriticalAlertAsync(labels => (string?)labels["cluster"] == "real");
        await QueryAsync("clusterportal_vip_held");
        await EveryRuleEvaluatesAsync();
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public async Task Real_scrapes_fire_no_rule_while_the_cluster_is_healthy_and_one_for_each_problem()
    {
        var vip = _cluster.Topology.Groups[0];
        _cluster.Topology = _cluster.Topology with { Groups = [vip with { Resources = [vip.Resources[0]] }], VirtualServices = [] };
        await _cluster.StartAsync();
        _client.DefaultRequestHeaders.Authorization = new("Bearer", (await File.ReadAllTextAsync(_cluster.TokenFile)).Trim());
        var healthy = await ScrapeAsync(0, ["clusterportal_healthy{cluster=\"real\"} 1"]);
        await Promtool.AssertFiringAsync([healthy, await ScrapeAsync(1, []), await ScrapeAsync(2, []), await ScrapeAsync(3, [])]);

        _cluster.KillAgent(3);
        var lost = await ScrapeAsync(0, ["clusterportal_problems{cluster=\"real\",code=\"node-lost\",severity=\"warning\"} 1"]);
        await Promtool.AssertFiringAsync([lost, await ScrapeAsync(1, []), await ScrapeAsync(2, [])],
            "{alertname=\"ClusterPortalProblem\", cluster=\"real\", code=\"node-lost\"}");
    }

    /// <summary>A rule whose evaluation fails neither raises nor ends its alerts.</summary>
    private async Task EveryRuleEvaluatesAsync()
    {
        var since = DateTimeOffset.UtcNow;
        List<JsonNode> rules = [];
        await Wait.UntilAsync(async () =>
        {
            rules = [.. (await GetAsync("rules"))["groups"]!.AsArray().SelectMany(group => group!["rules"]!.AsArray()).OfType<JsonNode>()];
            return rules.TrueForAll(rule => DateTimeOffset.Parse((string)rule["lastEvaluation"]!, CultureInfo.InvariantCulture) > since);
        }, "Prometheus evaluates every rule");
        Assert.NotEmpty(rules);
        Assert.All(rules, rule => Assert.True((string?)rule["health"] == "ok", $"{rule["name"]}: {rule["lastError"]}"));
    }

    private async Task<Child> StartPrometheusAsync()
    {
        var file = Path.Combine(_folder.FullName, "prometheus.yml");
        await File.WriteAllTextAsync(file, $$"""
            global: { scrape_interval: 3s, evaluation_interval: 1s }
            rule_files: ["{{Promtool.Shipped("alerts.yml")}}"]
            scrape_configs:
              - job_name: clusterportal
                authorization: { credentials_file: "{{_cluster.TokenFile}}" }
                static_configs: [{ targets: ["{{_relays[0].Address}}"] }]
              - job_name: clusterportal-agent
                static_configs: [{ targets: ["{{string.Join("\", \"", _relays.Skip(1).Select(r => r.Address))}}"] }]
            """);
        return new("prometheus", "--config.file", file, "--storage.tsdb.path", Path.Combine(_folder.FullName, "data"),
            "--web.listen-address", _prometheus.ToString());
    }

    private Task QueryAsync(string query) => Wait.UntilAsync(
        async () => (await GetAsync($"query?query={Uri.EscapeDataString(query)}"))["result"]!.AsArray()
            .Any(series => (string?)series!["value"]![1] != "NaN"),
        $"{query} has data");

    /// <summary>Not from the series ALERTS: on a busy machine it can show an alert for five minutes after its end.</summary>
    private async Task NoCriticalAlertAsync(Func<JsonNode, bool> which)
    {
        List<JsonNode> critical = [];
        await Wait.UntilAsync(async () =>
        {
            var alerts = (await GetAsync("alerts"))["alerts"]!.AsArray().Select(alert => alert!["labels"]!);
            critical = [.. alerts.Where(labels => (string?)labels["severity"] == "critical" && which(labels))];
            return critical.Count == 0;
        }, () => $"these alerts stay: {string.Join(", ", critical)}");
    }

    private async Task<JsonNode> GetAsync(string path) =>
        (await _client.GetFromJsonAsync<JsonNode>($"http://{_prometheus}/api/v1/{path}"))!["data"]!;

    private async Task<string> ScrapeAsync(int host, string[] lines)
    {
        var scrape = "";
        await Wait.UntilAsync(async () =>
        {
            try
            {
                scrape = await _client.GetStringAsync($"http://{_relays[host].Address}/metrics");
                return !lines.Except(scrape.Split('\n'), StringComparer.Ordinal).Any();
            }
            catch (HttpRequestException)
            {
                return false; // not listening yet
            }
        }, "the agent exports " + string.Join('\n', lines));
        return scrape;
    }
}
