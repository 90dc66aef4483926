using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Api;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Replication;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests.Scale;

/// <summary>What a portal does for many clusters at once after its start.</summary>
[Collection(WaitingPortalCollection.Name)]
public sealed class ReturningFleetTests(PortalFixture portal)
{
    private const int Agents = 30;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Events_that_wait_share_a_transaction_and_a_refused_one_takes_no_other_with_it(bool withRefused)
    {
        ClusterHead[] clusters = [await CreateAsync(), await CreateAsync()];
        var writer = portal.Services.GetRequiredService<EventWriter>();
        List<Task> writing = [];
        Task? refused = null;
        await using (var blocker = await HoldAsync("LOCK TABLE events IN EXCLUSIVE MODE"))
        {
            for (var i = 0; i < Agents; i++)
            {
                writing.Add(WriteAsync(clusters[i % 2], $"n{i}", EventKind.PathUp));
                refused = withRefused && i == Agents / 2 ? WriteAsync(clusters[0], "odd", "with\0nul") : refused;
            }

            await ReleaseAsync(blocker);
        }

        await Task.WhenAll(writing);
        var rows = $"events WHERE cluster_id IN ('{clusters[0].Id}', '{clusters[1].Id}') AND agent_id IS NOT NULL";
        Assert.Equal(2 * Agents, await NumberAsync("SELECT count(*) FROM " + rows));
        if (refused is null)
            Assert.InRange(await NumberAsync("SELECT count(DISTINCT xmin::text) FROM " + rows), 1, Agents - 1);
        else
            await Assert.ThrowsAsync<PostgresException>(() => refused);
        var shown = await portal.UntilAsync(clusters[1].Name, s => s.RecentEvents.Count(e => e.Kind == EventKind.PathUp) == Agents);
        Assert.Equal(
            Enumerable.Range(0, Agents).Where(i => i % 2 == 1).Select(i => $"n{i}").ToHashSet(StringComparer.Ordinal),
            shown.RecentEvents.Where(e => e.Kind == EventKind.PathUp).Select(e => e.Node).ToHashSet(StringComparer.Ordinal));

        async Task WriteAsync(ClusterHead cluster, string node, string kind)
        {
            var batch =
                new EventBatch(cluster.Id, cluster.Name, Guid.NewGuid(), node, [TestAgent.Event(1, kind), TestAgent.Event(2, kind)]);
            while (!await writer.WriteAsync(batch))
                await Task.Yield(); // as an agent, it sends them again
        }
    }

    [Fact]
    public async Task A_cluster_whose_lock_is_held_does_not_hold_up_the_events_of_others()
    {
        var (locked, free) = (await CreateAsync(), await CreateAsync());
        var writer = portal.Services.GetRequiredService<EventWriter>();
        await using var blocker = await HoldAsync($"SELECT pg_advisory_xact_lock({BitConverter.ToInt64(locked.Id.ToByteArray())})");
        var blocked = Enumerable.Range(0, 8).Select(_ => WriteAsync(locked)).ToList();

        // As an agent, it sends them again. Without a limit on the wait, the writers stay taken until the command's timeout of 15 s.
        Assert.True(await WriteAsync(free) || await WriteAsync(free) || await WriteAsync(free));
        Assert.DoesNotContain(true, await Task.WhenAll(blocked));
        await ReleaseAsync(blocker);

        Task<bool> WriteAsync(ClusterHead cluster) =>
            writer.WriteAsync(new(cluster.Id, cluster.Name, Guid.NewGuid(), "lb1", [TestAgent.Event(1, EventKind.PathUp)]));
    }

    [Fact]
    public async Task Events_whose_commit_fails_are_not_acknowledged()
    {
        var cluster = await CreateAsync();
        await using var agent = await TestAgent.ConnectAsync(portal, cluster.Name, "lb1");
        await portal.SqlAsync(
            $"""
            CREATE FUNCTION fail_late() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
            CREATE CONSTRAINT TRIGGER fail_late AFTER INSERT ON events DEFERRABLE INITIALLY DEFERRED FOR EACH ROW
            WHEN (NEW.agent_id = '{agent.Identity.AgentId}') EXECUTE FUNCTION fail_late()
            """);
        try
        {
            Assert.Equal(0, await agent.EventsAsync(TestAgent.Event(1, EventKind.PathUp)));
        }
        finally
        {
            await portal.SqlAsync("DROP FUNCTION fail_late CASCADE");
        }

        Assert.Equal(1, await agent.EventsAsync(TestAgent.Event(1, EventKind.PathUp)));
    }

    [Fact]
    public async Task The_first_reports_of_many_clusters_leave_database_connections_to_others()
    {
        var cluster = await CreateAsync();
        var report = TestAgent.Report("lb1", 1) with { RevisionHash = cluster.Revision.Hash };
        await using var blocker = await HoldAsync("LOCK TABLE clusters IN SHARE MODE");
        for (var i = 0; i < 100; i++)
            portal.Services.GetRequiredService<AgentReception>().Reported(cluster with { Id = Guid.NewGuid() }, report);
        var heads = await portal.Services.GetRequiredService<RevisionStore>().HeadsAsync(cluster.Id, CancellationToken.None);
        Assert.Equal(cluster.Name, Assert.Single(heads).Name);
        await ReleaseAsync(blocker);
    }

    [Fact]
    public async Task Reading_everything_gives_each_cluster_its_own_newest_history_alerts_and_operations()
    {
        ClusterHead[] clusters = [await CreateAsync(), await CreateAsync()];
        var operations = portal.Services.GetRequiredService<OperationStore>();
        foreach (var (id, name) in clusters.Select(c => (c.Id, c.Name)))
        {
            await using var enrolled = await TestAgent.ConnectAsync(portal, name, "lb1"); // without one, alerts resolve themselves
            await portal.SqlAsync(
                $$"""
                INSERT INTO events (cluster_id, node, "order", at, kind, severity, data)
                SELECT '{{id}}', '{{name}}', n, now(), '{{EventKind.PathUp}}', 0, '{}' FROM generate_series(1, 5010) n;
                INSERT INTO alerts (cluster_id, kind, subject, opened_at, data)
                VALUES ('{{id}}', 'test', '{{name}}', now(), jsonb_build_object('since', now()));
                INSERT INTO alert_deliveries (cluster_id, recipient_key, recipient, at, lines, notices, state, attempts, next_attempt)
                SELECT '{{id}}', '', '{{name}}', now(), ARRAY[n::text], '[]', 'delivered', 1, now() FROM generate_series(1, 12) n
                """);
            for (var i = 0; i < 22; i++)
            {
                var at = Pictures.Now.AddSeconds(i);
                var ended = new ClusterOperation
                {
                    Id = Guid.NewGuid(),
                    Kind = OperationKind.Drill,
                    Subject = $"{name} {i}",
                    By = "test",
                    StartedAt = at,
                    EndedAt = at,
                    State = OperationState.Done,
                };
                await operations.AddAsync(id, ended, context: null, CancellationToken.None);
            }
        }

        await portal.Services.GetRequiredService<LiveSync>().ReadAllAsync(CancellationToken.None);
        foreach (var name in clusters.Select(c => c.Name))
        {
            var status = await portal.UntilAsync(name, s => s.Operations.Count == 20);
            Assert.Equal(Enumerable.Range(2, 20).Reverse().Select(i => $"{name} {i}"), status.Operations.Select(o => o.Subject));
            Assert.Equal((name, name, 5_010),
                status.RecentEvents.Where(e => e.Node != "portal").Select(e => (e.Cluster, e.Node, e.Order)).First());
            Assert.Equal(name, Assert.Single(status.Alerts.Open, a => a.Kind == "test").Subject);
            Assert.Equal(Enumerable.Range(3, 10).Reverse().Select(n => $"{name} {n}"),
                status.Alerts.Deliveries.Select(d => $"{d.Recipient} {d.Summary}"));
        }
    }

    [Fact]
    public async Task Sign_ins_beyond_the_places_wait_and_are_told_to_try_again()
    {
        using var queue = new SignInQueue();
        var done = new TaskCompletionSource<object?>(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<object?> SignInAsync() =>
            queue.InvokeAsync(EndpointFilterInvocationContext.Create(new DefaultHttpContext()), async _ => await done.Task).AsTask();
        var admitted = Enumerable.Range(0, 8).Select(_ => SignInAsync()).ToList();
        Assert.Equal(StatusCodes.Status429TooManyRequests, Assert.IsType<ProblemHttpResult>(await SignInAsync()).StatusCode);
        done.SetResult("nonce");
        Assert.All(await Task.WhenAll(admitted), answer => Assert.Equal("nonce", answer));
        Assert.Equal("nonce", await SignInAsync());
    }

    private static async Task ReleaseAsync(NpgsqlConnection blocker)
    {
        await using var command = new NpgsqlCommand("ROLLBACK", blocker);
        await command.ExecuteNonQueryAsync();
    }

    private async Task<NpgsqlConnection> HoldAsync(string statement)
    {
        var connection = await portal.ConnectAsync();
        await using var command = new NpgsqlCommand("BEGIN; " + statement, connection);
        await command.ExecuteNonQueryAsync();
        return connection;
    }

    private async Task<long> NumberAsync(string query)
    {
        await using var connection = await portal.ConnectAsync();
        await using var command = new NpgsqlCommand(query, connection);
        return (long)(await command.ExecuteScalarAsync())!;
    }

    private async Task<ClusterHead> CreateAsync()
    {
        var name = Samples.Name();
        await portal.CreateAsync(Samples.Topology(name));
        return portal.Live.Find(name)!.Head;
    }
}
