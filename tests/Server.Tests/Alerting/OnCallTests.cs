using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Server.Tests.Trials;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>A portal whose alerts wait for a second.</summary>
public sealed class HastyPortal : IAsyncLifetime
{
    public PortalFixture Portal { get; } = new()
    {
        Settings = { ["Alerts:SilenceSeconds"] = "1", ["Alerts:HoldSeconds"] = "1", ["Alerts:RepeatSeconds"] = "1" },
    };

    public Task InitializeAsync() => Portal.InitializeAsync();

    public Task DisposeAsync() => ((IAsyncLifetime)Portal).DisposeAsync();
}

[Trait("Suite", "extended")]
public sealed class OnCallTests(HastyPortal hasty) : IClassFixture<HastyPortal>, IDisposable
{
    private readonly CliUser _user = new();
    private readonly string _name = Samples.Name();

    private PortalFixture Portal => hasty.Portal;

    public void Dispose() => _user.Dispose();

    [Fact]
    public async Task A_problem_that_outlasts_its_silence_is_sent_and_so_is_its_end_during_the_next()
    {
        await using var receiver = await Receiver.StartAsync();
        await CreateAsync(Roles.Operator, receiver.Url);
        await _user.FailsAsync(6, "has no node", "alerts", "silence", "--node", "lb9");
        Assert.Contains("is silenced", await _user.OkAsync("alerts", "silence", "-m", "new switch"), StringComparison.Ordinal);
        await FallSilentAsync();
        Assert.Empty((await Portal.UntilAsync(_name, s => s.Alerts.Open is [{ Silenced: true }])).Alerts.Deliveries);

        await Portal.SqlAsync("UPDATE alert_silences SET until = now()");
        await receiver.ToldAsync("No agent reports");
        await _user.OkAsync("alerts", "silence", "--minutes", "5");
        await using var agent = await PlayedAgent.StartAsync(Portal, Samples.Topology(_name), "lb1", owner: "lb1");
        await receiver.ToldAsync("[resolved]");

        Assert.Equal(["firing", "resolved"], receiver.Alerts.Select(alert => (string?)alert["state"]));
        Assert.Single(receiver.Alerts.Select(alert => (string?)alert["id"]).Distinct());
        Assert.Empty((await _user.JsonAsync("alerts", "end-silence"))["silences"]!.AsArray());
        var audit = await Portal.Services.GetRequiredService<AuditLog>().ReadAsync(20, null, [_name], CancellationToken.None);
        Assert.Contains(audit, entry => entry.What == AuditAction.EndSilence);
        Assert.Contains(audit, entry => entry.What == AuditAction.SilenceAlerts && entry.Detail == $"{_name} for 60 min. new switch");
    }

    [Fact]
    public async Task A_test_alert_ends_with_whether_it_has_arrived()
    {
        await using var receiver = await Receiver.StartAsync();
        await CreateAsync(Roles.Operator, receiver.Url);
        Assert.EndsWith("Every recipient accepted the test message.", (await _user.OkAsync("alerts", "test")).TrimEnd());

        receiver.Answer = (503, "");
        Assert.Matches("has NOT reached .*HTTP 503", (await _user.RunAsync(1, ["alerts", "test"])).Errors);
    }

    [Fact]
    public async Task A_test_alert_without_a_recipient_says_so()
    {
        await CreateAsync(Roles.Operator);
        await _user.FailsAsync(1, "the cluster has no recipient", "alerts", "test");
    }

    [Fact]
    public async Task An_admin_tests_a_recipient_without_saving_it_and_it_gets_the_documented_keys()
    {
        await using var receiver = await Receiver.StartAsync();
        await CreateAsync(Roles.Admin);
        Assert.DoesNotContain("hush", (await _user.RunAsync(0, ["alerts", "test", "-"], receiver.Url + "/hush\n")).Out);
        var manual = await File.ReadAllTextAsync(Path.Combine(ManualPage.Root, "docs/monitoring.md"));
        var (shown, sent) = (JsonNode.Parse(manual.Split("```json")[1].Split("```")[0])!, Assert.Single(receiver.Requests).Body);
        Assert.Equal(Keys(shown).Concat(Keys(shown["alerts"]![0]!)), Keys(sent).Concat(Keys(sent["alerts"]![0]!)));

        receiver.Answer = (404, "");
        await _user.FailsAsync(1, "HTTP 404", "alerts", "test", receiver.Url);
        using var admin = Portal.Admin();
        using var operating = Portal.With(await Portal.TokenAsync(Roles.Operator));
        Assert.Equal(HttpStatusCode.Forbidden, await TestAsync(operating, receiver.Url));
        foreach (var wrong in (string[])["", "nobody", receiver.Url + "/***", receiver.Url + "/#format=fax"])
            Assert.Equal(HttpStatusCode.BadRequest, await TestAsync(admin, wrong));
        Assert.Equal((2, 1L), (receiver.Requests.Count, Portal.Live.Find(_name)!.Head.Revision.Number));

        static IEnumerable<string> Keys(JsonNode node) => node.AsObject().Select(member => member.Key);

        async Task<HttpStatusCode> TestAsync(HttpClient client, string recipient) =>
            (await client.PostAsJsonAsync($"/api/v1/clusters/{_name}/alerts/test-recipient", new { recipient })).StatusCode;
    }

    [Fact]
    public async Task One_of_two_webhooks_of_a_host_is_removed_unless_the_list_has_changed()
    {
        await using var receiver = await Receiver.StartAsync();
        await CreateAsync(Roles.Admin, receiver.Url + "/one", receiver.Url + "/two");
        var (edits, ada) = (Portal.Services.GetRequiredService<RecipientEdits>(), new Actor("ada", Roles.Admin));
        var cluster = Portal.Live.Find(_name)!;
        var stale = cluster.Head.ETag;

        Assert.True((await edits.AddAsync(ada, _name, " ops@example.net", default)).Ok);
        Assert.Equal(Codes.Conflict, (await edits.AddAsync(ada, _name, "ops@example.net", default)).Error?.Code);
        Assert.Equal(Codes.PreconditionFailed, (await edits.RemoveAsync(ada, _name, 0, stale, default)).Error?.Code);
        Assert.True((await edits.RemoveAsync(ada, _name, 1, cluster.Head.ETag, default)).Ok);
        var left = cluster.Head.Topology.Alerts;
        Assert.Equal(["ops@example.net", receiver.Url + "/two"], left.Mail.Concat(left.Webhooks));
    }

    [Fact]
    public async Task A_backlog_shares_messages_and_loses_nothing()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (503, "");
        await CreateAsync(Roles.Admin, receiver.Url);
        using var admin = Portal.Admin();
        for (var sent = 0; sent < 15; sent++)
            (await admin.PostAsync($"/api/v1/clusters/{_name}/alerts/test", content: null)).EnsureSuccessStatusCode();

        await using var db = await Portal.ConnectAsync();
        await using var queue = new Npgsql.NpgsqlCommand("WITH d AS (DELETE FROM alert_deliveries WHERE cluster_id = $1 RETURNING *) "
            + "SELECT array_agg(json_array_length(notices::json)) FROM d", db);
        queue.Parameters.Add(new() { Value = Portal.Live.Find(_name)!.Head.Id });
        var sizes = (int[])(await queue.ExecuteScalarAsync())!;
        Assert.Equal(15, sizes.Sum());
        Assert.InRange(sizes.Length, 10, 11);
    }

    [FoundFact("/usr/bin/prometheus-alertmanager")]
    public async Task Alertmanager_keeps_an_alert_firing_until_it_is_resolved()
    {
        var address = new IPEndPoint(Loopback.Next(), 9093);
        var settings = _user.Write("am.yml", "{ global: { resolve_timeout: 1h }, route: { receiver: none }, receivers: [{ name: none }] }");
        using var alertmanager = new Child("prometheus-alertmanager", "--config.file", settings, "--storage.path", _user.PathOf("data"),
            $"--web.listen-address={address}", "--cluster.listen-address=");
        await alertmanager.SaysAsync("Listening");
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var url = $"http://{address}/api/v2/alerts";
        await CreateAsync(Roles.Admin, url);
        await FallSilentAsync();
        await _user.OkAsync("alerts", "test", url);
        Assert.NotNull(await FindAsync("test"));

        JsonNode? first = null;
        await Wait.UntilAsync(async () => (first = await FindAsync("cluster-silent")) is not null, "it fires");
        Assert.Equal((_name, "warning"), ((string?)first!["labels"]!["cluster"], (string?)first["labels"]!["severity"]));
        Assert.EndsWith("/clusters/" + _name, (string?)first["generatorURL"], StringComparison.Ordinal);
        await Wait.UntilAsync(
            async () => (DateTimeOffset)(await FindAsync("cluster-silent"))!["endsAt"]! > (DateTimeOffset)first["endsAt"]!,
            "a repeat has put off its timeout");

        await using var agent = await PlayedAgent.StartAsync(Portal, Samples.Topology(_name), "lb1", owner: "lb1");
        await Wait.UntilAsync(async () => await FindAsync("cluster-silent") is null, "it is resolved");
        (await Portal.ChangeAsync(_name, topology => topology with { Alerts = new() })).EnsureSuccessStatusCode();

        async Task<JsonNode?> FindAsync(string name) =>
            (await client.GetFromJsonAsync<JsonArray>(url))!.SingleOrDefault(alert => (string?)alert!["labels"]!["alertname"] == name);
    }

    private async Task CreateAsync(string role, params string[] webhooks)
    {
        await Portal.CreateAsync(
            Samples.Topology(_name) with { Groups = [], VirtualServices = [], Alerts = new() { Webhooks = webhooks } });
        _user.Variables["CLUSTERPORTAL_URL"] = Portal.Address.ToString();
        _user.Variables["CLUSTERPORTAL_TOKEN"] = await Portal.TokenAsync(role);
        _user.Variables["CLUSTERPORTAL_CLUSTER"] = _name;
    }

    private async Task FallSilentAsync() => await (await TestAgent.ConnectAsync(Portal, _name, "lb1")).DisposeAsync();
}
