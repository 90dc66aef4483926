using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Trials;

/// <summary>A change on trial with agents that are connected for real and play their part.</summary>
[Collection(WaitingPortalCollection.Name)]
public sealed class TrialTests(PortalFixture portal)
{
    private ClusterTopology _topology = Samples.Topology(Samples.Name()) with { Timing = new Timing { KeepaliveMs = 100, WarntimeMs = 150, DeadtimeMs = 300, InitdeadMs = 1_000 } };

    [Fact]
    public async Task A_change_reaches_the_standby_first_and_the_owner_last()
    {
        var etag = await portal.CreateAsync(_topology);
        await using var agents = await AgentsAsync();
        var ended = await portal.EndedAsync(_topology.Name, await ApplyAsync(etag));
        Assert.Equal((OperationState.Done, null), (ended.State, ended.Error));
        Assert.Equal(["lb2", "web1", "web2", "lb1"], ended.Steps.OrderBy(s => s.At).Select(s => s.Name));
        Assert.All(agents, a => Assert.Equal([1, 2], a.Taken));
    }

    [Fact]
    public async Task A_change_that_does_harm_is_taken_back_before_the_owner_has_it()
    {
        var etag = await portal.CreateAsync(_topology);
        await using var agents = await AgentsAsync(deafWith: 2);
        var standby = agents.Single(a => a.Node == "lb2");
        standby.ReportsUpTo = 1;
        var operation = await ApplyAsync(etag);
        using (var admin = portal.Admin())
        using (var second = await PutAsync(admin, (await admin.GetAsync($"/api/v1/clusters/{_topology.Name}")).Headers.ETag!.Tag, "", 11))
            Assert.Equal(HttpStatusCode.Conflict, second.StatusCode); // nothing is built on a revision that is on trial

        standby.ReportsUpTo = long.MaxValue;
        var ended = await portal.EndedAsync(_topology.Name, operation);
        Assert.Equal(OperationState.RolledBack, ended.State);
        Assert.Contains("no longer reach lb2", ended.Error, StringComparison.Ordinal);
        Assert.Equal(OperationState.RolledBack, ended.Steps.Single(s => s.Name == "lb2").State);
        var head = portal.Live.Find(_topology.Name)!.Head;
        Assert.Equal((3, 50), (head.Revision.Number, head.Topology.Nodes[2].Priority));
        await portal.UntilAsync(_topology.Name, s => s.Nodes.All(n => n.Report?.RevisionNumber == 3));
        Assert.Equal([1, 2, 3], standby.Taken);
        Assert.Equal([1, 3], agents.Single(a => a.Node == "lb1").Taken);
    }

    [Fact]
    public async Task An_automatic_rollback_is_sent_to_the_recipients()
    {
        await using var receiver = await Receiver.StartAsync();
        _topology = _topology with { Alerts = new() { Webhooks = [receiver.Url] } };
        var etag = await portal.CreateAsync(_topology);
        await using var agents = await AgentsAsync(deafWith: 2);

        await portal.EndedAsync(_topology.Name, await ApplyAsync(etag));

        await receiver.ToldAsync("The portal rolled back revision 2");
        var alert = Assert.Single(receiver.Alerts, one => (string?)one["kind"] == "rollback");
        Assert.Contains("no longer reach lb2", (string?)alert["cause"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_cause_of_an_automatic_rollback_is_queued_in_Chinese_too()
    {
        await using var receiver = await Receiver.StartAsync();
        _topology = _topology with { Alerts = new() { Webhooks = [receiver.Url] } };
        var etag = await portal.CreateAsync(_topology);
        await using var agents = await AgentsAsync(deafWith: 2);

        await portal.EndedAsync(_topology.Name, await ApplyAsync(etag));

        await receiver.ToldAsync("The portal rolled back revision 2");
        await using var db = await portal.Services.GetRequiredService<IDbContextFactory<PortalDb>>().CreateDbContextAsync();
        var cluster = portal.Live.Find(_topology.Name)!.Head.Id;
        var queued = await db.Deliveries.Where(row => row.ClusterId == cluster).ToListAsync();
        var notice = Assert.Single(queued.SelectMany(row => row.ReadNotices()), one => one.Kind == "rollback");
        Assert.Contains("收不到", notice.Chinese!.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_plan_of_a_rollback_names_the_harm_of_a_revision_which_a_bare_rollback_skips()
    {
        var etag = await portal.CreateAsync(_topology);
        await using var agents = await AgentsAsync(deafWith: 2);
        await portal.EndedAsync(_topology.Name, await ApplyAsync(etag));
        await portal.UntilAsync(_topology.Name, s => s.RecentEvents.Any(e => e.Kind == EventKind.RevisionRolledBack));

        using var admin = portal.Admin();
        using var answer = await admin.PostAsync($"/api/v1/clusters/{_topology.Name}/revisions/2/rollback?dryRun=true", content: null);

        var warning = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["problems"]![0]!;
        Assert.Equal("warning", (string?)warning["severity"]);
        Assert.Matches("This restores revision 2, .*no longer reach lb2", (string?)warning["message"]);

        using var user = new Cli.CliUser();
        user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        Assert.Contains("unchanged: revision 3", await user.OkAsync("rollback", "-c", _topology.Name), StringComparison.Ordinal);
    }

    /// <summary>The portal that began ends in the middle; agents stay with the other one.</summary>
    [Fact]
    [Trait("Suite", "extended")]
    public async Task Another_portal_goes_on_where_one_has_ended()
    {
        var etag = await portal.CreateAsync(_topology);
        await using var agents = await AgentsAsync();
        var second = await PortalFixture.BesideAsync(portal);
        await second.UntilAsync(_topology.Name, s => s.Nodes.All(n => n is { Connected: true, Report: not null })); // what the first one's agents say
        var operation = await ApplyAsync(etag, second);
        await portal.UntilAsync(_topology.Name, s => s.Nodes.Any(n => n.Report?.RevisionNumber == 2));
        await ((IAsyncLifetime)second).DisposeAsync();
        var ended = await portal.EndedAsync(_topology.Name, operation);
        Assert.Equal((OperationState.Done, null), (ended.State, ended.Error));
        Assert.All(agents, a => Assert.Equal([1, 2], a.Taken));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "extended")]
    public async Task Another_portal_finishes_the_move_back_and_releases_its_pin(bool isEventLost)
    {
        var etag = await portal.CreateAsync(_topology);
        await using var agents = await AgentsAsync(deafWith: 2);
        string? pin = null;
        var second = await PortalFixture.BesideAsync(portal);
        await second.UntilAsync(_topology.Name, s => s.Nodes.All(n => n is { Connected: true, Report: not null }));
        var operation = await ApplyAsync(etag, second);
        foreach (var agent in agents)
        {
            agent.Owner = "lb2";
            agent.Executes = command => pin = command.Target;
            agent.Adjusts = report => report with
            {
                Placement = [new() { Group = "vip", Target = agent.Owner, PinnedTo = pin, Candidates = [new("lb1", "possible", 0, "")] }],
            };
        }

        var status = await portal.UntilAsync(_topology.Name, s => pin == "lb1" && Announcements(s) == 1);
        if (isEventLost)
            await portal.SqlAsync($"DELETE FROM events WHERE cluster_id = '{status.Cluster.Id}' AND kind = 'revision-rolled-back'");
        await ((IAsyncLifetime)second).DisposeAsync();
        agents.ForEach(agent => agent.Owner = "lb1");

        var ended = await portal.EndedAsync(_topology.Name, operation);
        Assert.Equal(OperationState.RolledBack, ended.State);
        Assert.Equal(["vip has moved back to lb1."], ended.Findings);
        Assert.Null(pin);
        await portal.UntilAsync(_topology.Name, s => Announcements(s) == (isEventLost ? 2 : 1)); // the memory keeps the deleted one

        static int Announcements(ClusterStatus status) => status.RecentEvents.Count(e => e.Kind == EventKind.RevisionRolledBack);
    }

    /// <summary>An operator reaches every agent from every portal.</summary>
    [Fact]
    public async Task An_action_reaches_an_agent_of_another_portal()
    {
        await portal.CreateAsync(_topology);
        await using var agents = await AgentsAsync();
        var second = await PortalFixture.BesideAsync(portal);
        await second.UntilAsync(_topology.Name, s => s.Nodes.All(n => n is { Connected: true, Report: not null }));
        var ended = await second.EndedAsync(_topology.Name, await second.ActAsync(_topology.Name, OperationKind.SelfTest, new { service = "http" }));
        Assert.Equal((OperationState.Done, "self-test on lb1"), (ended.State, ended.Findings.Single()));
        Assert.Equal(0, await portal.SqlAsync("DELETE FROM forwarded_commands WHERE command || result LIKE '%self-test%'")); // sealed
        await ((IAsyncLifetime)second).DisposeAsync();
    }

    [Fact]
    public async Task A_check_is_run_from_the_node_that_is_named()
    {
        await portal.CreateAsync(_topology);
        await using var agents = await AgentsAsync();
        var ended = await portal.EndedAsync(_topology.Name, await portal.ActAsync(_topology.Name, OperationKind.RunCheck, new { service = "http", node = "web1" }));
        Assert.Equal((OperationState.Done, "run-check on web1"), (ended.State, ended.Findings.Single()));
    }

    [Fact]
    public async Task Keys_change_while_every_node_understands_the_others()
    {
        await portal.CreateAsync(_topology);
        await using var agents = await AgentsAsync();
        var ended = await portal.EndedAsync(_topology.Name, await portal.ActAsync(_topology.Name, OperationKind.RotateKeys, new { }));
        Assert.Equal((OperationState.Done, null), (ended.State, ended.Error));
        Assert.All(agents, a => Assert.Equal((2, 1), (a.Keys!.SendWith, a.Keys.Keys.Count)));
    }

    [Fact]
    public async Task Keys_change_for_the_others_while_a_node_is_away()
    {
        await portal.CreateAsync(_topology);
        await using var agents = await AgentsAsync();
        await agents[^1].DisposeAsync();
        await portal.UntilAsync(_topology.Name, s => !s.Nodes[^1].Connected);
        var operation = await portal.ActAsync(_topology.Name, OperationKind.RotateKeys, new { });
        // It has lost the portal alone: the others hear it, and it would not understand them.
        await portal.UntilAsync(_topology.Name, s => s.Operations.Any(o => o.Id == operation.Id && o.Steps is [{ State: OperationState.Running, Detail: "waits for web2" }, ..]));
        agents.ForEach(agent => agent.Misses = "web2");
        await portal.UntilAsync(_topology.Name, s => s.Operations.Any(o => o.Id == operation.Id && o.Steps is [{ State: OperationState.Done }, { State: OperationState.Done }, { Detail: "waits for web2" }]));
        Assert.All(agents.SkipLast(1), a => Assert.Equal((2, 2), (a.Keys!.SendWith, a.Keys.Keys.Count)));

        agents[^1] = await PlayedAgent.StartAsync(portal, _topology, "web2", "lb1");
        Assert.Equal(OperationState.Done, (await portal.EndedAsync(_topology.Name, operation)).State);
        Assert.All(agents, a => Assert.Equal((2, 1), (a.Keys!.SendWith, a.Keys.Keys.Count)));
    }

    private async Task<ClusterOperation> ApplyAsync(string etag, PortalFixture? by = null)
    {
        using var admin = (by ?? portal).Admin();
        using var answer = await PutAsync(admin, etag, "?trial=true", 60);
        Assert.True(answer.StatusCode == HttpStatusCode.Accepted, await answer.Content.ReadAsStringAsync());
        return (await answer.Content.ReadFromJsonAsync<ClusterOperation>())!;
    }

    private async Task<HttpResponseMessage> PutAsync(HttpClient admin, string etag, string query, int priority)
    {
        var changed = _topology with { Nodes = [.. _topology.Nodes.Select(n => n.Name == "web1" ? n with { Priority = priority } : n)] };
        using var request = new HttpRequestMessage(HttpMethod.Put, $"/api/v1/clusters/{_topology.Name}/topology{query}") { Content = PortalFixture.Json(changed) };
        request.Headers.TryAddWithoutValidation("If-Match", etag);
        return await admin.SendAsync(request);
    }

    private async Task<Played> AgentsAsync(long deafWith = 0)
    {
        var agents = new Played();
        foreach (var node in _topology.Nodes)
            agents.Add(await PlayedAgent.StartAsync(portal, _topology, node.Name, "lb1", node.Name == "lb2" ? deafWith : 0));
        await portal.UntilAsync(_topology.Name, s => s.Nodes.All(n => n is { Connected: true, Report.RevisionNumber: 1 }));
        return agents;
    }

    private sealed class Played : List<PlayedAgent>, IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            foreach (var agent in this)
                await agent.DisposeAsync();
        }
    }
}
