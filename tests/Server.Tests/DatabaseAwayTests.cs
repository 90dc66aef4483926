using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.SignalR.Client;

namespace ClusterPortal.Server.Tests;

/// <summary>A portal of its own, whose database goes and comes back.</summary>
[Trait("Suite", "extended")]
public sealed class DatabaseAwayTests(PortalFixture portal) : IClassFixture<PortalFixture>
{
    [Fact]
    public async Task While_the_database_is_away_agents_keep_their_events_and_pages_what_they_knew()
    {
        var cluster = Samples.Name();
        var etag = await portal.CreateAsync(Samples.Topology(cluster));
        await using var agent = await TestAgent.ConnectAsync(portal, cluster, "lb1");
        Assert.Equal(1, await agent.EventsAsync(TestAgent.Event(1, EventKind.QuorumGained)));
        using var admin = portal.Admin();
        Assert.Equal(HttpStatusCode.OK, (await admin.GetAsync("/readyz")).StatusCode);

        using var log = new LogLines();
        log.Follow(portal);
        await portal.StopDatabaseAsync();
        await portal.UntilAsync(cluster, s => s.PortalTrouble == "database-away");
        Assert.Equal(HubConnectionState.Connected, agent.Hub.State);
        Assert.Equal(1, await agent.EventsAsync(TestAgent.Event(2, EventKind.QuorumLost)));
        await agent.ReportAsync(new NodeReport { Node = "lb1", Incarnation = "1", Sequence = 1, At = DateTimeOffset.UtcNow, AgentVersion = "test" });
        await portal.UntilAsync(cluster, s => s.Nodes[0].Report is not null);
        Assert.NotNull((await agent.HelloAsync()).Revision);
        Assert.Equal(HttpStatusCode.OK, (await admin.GetAsync($"/api/v1/clusters/{cluster}/topology")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await admin.GetAsync("/healthz")).StatusCode);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await admin.GetAsync("/readyz")).StatusCode);
        using (var refused = await PatchAsync(admin, cluster, etag))
        {
            Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
            Assert.Contains("database-away", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        Assert.Contains(log.All, line => line.StartsWith("A request could not use the database: ", StringComparison.Ordinal));
        await portal.StartDatabaseAsync();
        await portal.UntilAsync(cluster, s => s.PortalTrouble is null);
        Assert.Equal(3, await agent.EventsAsync(TestAgent.Event(2, EventKind.QuorumLost), TestAgent.Event(3, EventKind.QuorumGained)));
        var page = await admin.GetFromJsonAsync<EventPage>($"/api/v1/clusters/{cluster}/events?node=lb1");
        Assert.Equal([3L, 2L, 1L], page!.Events.Select(e => e.Order));
        var since = $"/api/v1/clusters/{cluster}/events?node=lb1&notBefore={page.Events[1].At.UtcDateTime:O}";
        Assert.Equal([3L, 2L], (await admin.GetFromJsonAsync<EventPage>(since))!.Events.Select(e => e.Order));
        Assert.Equal(HttpStatusCode.OK, (await PatchAsync(admin, cluster, etag)).StatusCode);
    }

    [Fact]
    public async Task A_rollout_pauses_while_the_database_is_away_and_then_finishes()
    {
        var topology = Samples.Topology(Samples.Name()) with
        {
            Timing = new() { KeepaliveMs = 100, WarntimeMs = 150, DeadtimeMs = 300, InitdeadMs = 1_000 },
        };
        var etag = await portal.CreateAsync(topology);
        await using var agent = await Trials.PlayedAgent.StartAsync(portal, topology, "lb1", "lb1");
        await portal.UntilAsync(topology.Name, s => s.Nodes[0].Report is not null);
        using var admin = portal.Admin();
        using var request = new HttpRequestMessage(HttpMethod.Put, $"/api/v1/clusters/{topology.Name}/topology?trial=true");
        request.Content = PortalFixture.Json(topology with { Timing = topology.Timing with { InitdeadMs = 2_000 } });
        request.Headers.TryAddWithoutValidation("If-Match", etag);
        var operation = (await (await admin.SendAsync(request)).Content.ReadFromJsonAsync<ClusterOperation>())!;
        await portal.UntilAsync(topology.Name, s => s.Nodes[0].Report!.RevisionNumber == 2);

        await portal.StopDatabaseAsync();
        await portal.UntilAsync(topology.Name, s => s.PortalTrouble is not null && s.Operations[0].Steps[0].State == OperationState.Done);
        await portal.StartDatabaseAsync();
        Assert.Equal(OperationState.Done, (await portal.EndedAsync(topology.Name, operation)).State);
        await portal.UntilAsync(topology.Name, s => s.PortalTrouble is null);
        Assert.Equal(3, (await portal.DescribeAsync(topology.Name, "next")).Number);
    }

    private static async Task<HttpResponseMessage> PatchAsync(HttpClient admin, string cluster, string etag)
    {
        using var request = new HttpRequestMessage(HttpMethod.Patch, $"/api/v1/clusters/{cluster}/nodes/web1") { Content = JsonContent.Create(new { priority = 3 }) };
        request.Headers.TryAddWithoutValidation("If-Match", etag);
        return await admin.SendAsync(request);
    }
}
