using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Hosting;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests.Scale;

public sealed class ReplicaTests(TwoReplicas replicas) : IClassFixture<TwoReplicas>
{
    private readonly PortalFixture _first = replicas.First;
    private readonly PortalFixture _second = replicas.Second;
    private readonly string _cluster = Samples.Name();

    [Fact]
    public async Task Another_replica_shows_changes_and_signs_of_life_and_no_report_reaches_the_write_ahead_log()
    {
        await CreateAsync();
        await using (var agent = await TestAgent.ConnectAsync(_first, _cluster, "lb1"))
        {
            await agent.ReportAsync(TestAgent.Report("lb1", 1));
            await ShownAsync(n => n is { Connected: true, Report.Sequence: 1 });
            await ShownAsync(n => n.ReportedAt - n.CountersAt > TimeSpan.FromMilliseconds(200), () => AliveAsync(agent));
            await agent.ReportAsync(TestAgent.Report("lb1", 2, standby: true));
            await ShownAsync(n => n.Report!.Membership.Standby);
            await ShownAsync(_ => _second.Live.IsDivided && _second.Live.Find(_cluster)!.IsOnlyElsewhere("lb1"));
            Assert.False(_first.Live.Find(_cluster)!.IsOnlyElsewhere("lb1"));
        }

        await ShownAsync(n => !n.Connected);
        Assert.Equal(2, await CountAsync("pg_class WHERE relname IN ('shared_reports', 'rosters') AND relpersistence = 'u'"));
    }

    [Fact]
    public async Task An_agent_is_slowed_down_only_until_somebody_watches_on_any_replica()
    {
        await CreateAsync();
        await using var current = await TestAgent.ConnectAsync(_first, _cluster, "lb1");
        var paces = PacesOf(current);
        await current.HelloAsync();
        await current.ReportAsync(TestAgent.Report("lb1", 1));
        await UntilPaceAsync(current, () => paces.LastOrDefault()?.CountersMs > 1_000);

        using var admin = _second.Admin();
        await Wait.UntilAsync(
            async () =>
            {
                await admin.GetStringAsync($"/api/v1/clusters/{_cluster}/status");
                await AliveAsync(current);
                return paces.Last() == ReportPace.EverySecond;
            },
            "the agent is asked for every report");
        var sequence = 1;
        await ShownAsync(n => n.Report?.Sequence > 1, () => current.ReportAsync(TestAgent.Report("lb1", ++sequence)));
    }

    /// <summary>PostgreSQL empties unlogged tables after a crash, and a promoted standby has none of their rows.</summary>
    [Fact]
    public async Task Reports_are_shared_again_after_the_database_has_lost_them()
    {
        await CreateAsync();
        await using var agent = await TestAgent.ConnectAsync(_first, _cluster, "lb1");
        await agent.ReportAsync(TestAgent.Report("lb1", 1));
        await ShownAsync(n => n.Report is not null);
        await _first.SqlAsync("DELETE FROM shared_reports; DELETE FROM rosters");
        var row = $"shared_reports WHERE cluster_id = '{agent.Identity.ClusterId}'";
        await Wait.UntilAsync(async () => await CountAsync(row) == 1, "the report is back");
        var since = DateTimeOffset.UtcNow;
        await ShownAsync(n => n.Connected && n.ReportedAt > since, () => AliveAsync(agent));
    }

    [Fact]
    public async Task An_enrolment_reads_the_agents_of_its_own_cluster_only()
    {
        var (other, unannounced) = (Samples.Name(), Guid.NewGuid());
        await CreateAsync();
        await _first.CreateAsync(Samples.Topology(other));
        await _first.SqlAsync("INSERT INTO agents (id, cluster_id, node, kind, public_key, enrolled_at) "
            + $"VALUES ('{unannounced}', '{_first.Live.Find(other)!.Head.Id}', 'lb1', 'agent', '', now())");
        await using var agent = await TestAgent.ConnectAsync(_first, _cluster, "lb1");
        Assert.Null(_first.Services.GetRequiredService<AgentDirectory>().Find(unannounced));
    }

    [Fact]
    public async Task Enrolled_agents_behind_one_address_do_not_share_a_rate_limit_but_unknown_ones_do()
    {
        await CreateAsync();
        await using var agent = await TestAgent.ConnectAsync(_first, _cluster, "lb1");
        await using var limiter = RequestLimits.Limiter(perSecond: 1);
        bool IsLetIn(Guid id)
        {
            var http = new DefaultHttpContext { RequestServices = _first.Services, Connection = { RemoteIpAddress = IPAddress.Loopback } };
            (http.Request.Path, http.Request.RouteValues["agent"]) = ($"/api/v1/agents/{id}/challenge", id.ToString());
            using var lease = limiter.AttemptAcquire(http);
            return lease.IsAcquired;
        }

        Assert.Contains(Enumerable.Range(0, 10_000), _ => !IsLetIn(Guid.NewGuid()));
        Assert.True(IsLetIn(agent.Identity.AgentId));
    }

    [Fact]
    public async Task The_portal_keeps_its_own_events_when_thousands_come_at_once()
    {
        var id = await CreateAsync();
        var events = _first.Services.GetRequiredService<PortalEvents>();
        for (var i = 0; i < 2_000; i++)
            events.Say(id, EventKind.AgentConnected, EventSeverity.Info, ("node", "lb1"));
        var said = $"events WHERE cluster_id = '{id}' AND kind = '{EventKind.AgentConnected}'";
        await Wait.UntilAsync(async () => await CountAsync(said) >= 2_000, "all are stored");
    }

    [Fact]
    public async Task Events_that_were_stored_together_reach_their_own_clusters_on_another_replica()
    {
        var other = Samples.Name();
        await _first.CreateAsync(Samples.Topology(other));
        await CreateAsync();
        string[] names = [_cluster, other];
        List<EventBatch> mixed = [.. Enumerable.Range(0, 6).Select(i => _first.Live.Find(names[i % 2])!.Head)
            .Select((head, i) => new EventBatch(head.Id, head.Name, Agent: null, head.Name, [TestAgent.Event(i + 1, EventKind.PathUp)]))];
        await _first.Services.GetRequiredService<EventStore>().AddAsync(mixed, CancellationToken.None);
        foreach (var name in names)
        {
            var shown = await _second.UntilAsync(name, s => s.RecentEvents.Count > 0);
            Assert.Equal(Enumerable.Repeat((name, name), 3), shown.RecentEvents.Select(e => (e.Cluster, e.Node)));
        }
    }

    private static Task AliveAsync(TestAgent agent) => agent.Hub.SendAsync(nameof(IAgentHub.Alive));

    private static ConcurrentQueue<ReportPace> PacesOf(TestAgent agent)
    {
        var paces = new ConcurrentQueue<ReportPace>();
        agent.Hub.On<ReportPace>(nameof(IAgentClient.SetPace), paces.Enqueue);
        return paces;
    }

    private static Task UntilPaceAsync(TestAgent agent, Func<bool> isSo) => Wait.UntilAsync(
        async () =>
        {
            await AliveAsync(agent);
            return isSo();
        },
        "the agent is given a pace");

    private async Task<Guid> CreateAsync()
    {
        await _first.CreateAsync(Samples.Topology(_cluster));
        await Wait.UntilAsync(() => Task.FromResult(_second.Live.Find(_cluster) is not null), "the second replica has the cluster");
        return _first.Live.Find(_cluster)!.Head.Id;
    }

    /// <summary>Looks at lb1 on the second replica without making the cluster watched.</summary>
    private Task ShownAsync(Func<NodeStatus, bool> isSo, Func<Task>? meanwhile = null) => Wait.UntilAsync(
        async () =>
        {
            await (meanwhile?.Invoke() ?? Task.CompletedTask);
            return isSo(_second.Live.Find(_cluster)!.Snapshots.Now.Nodes[0]);
        },
        "the second replica shows it");

    private async Task<long> CountAsync(string rows)
    {
        await using var connection = await _first.ConnectAsync();
        await using var command = new NpgsqlCommand("SELECT count(*) FROM " + rows, connection);
        return (long)(await command.ExecuteScalarAsync())!;
    }
}
