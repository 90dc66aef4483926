using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Topologies;

[Collection(PortalCollection.Name)]
public sealed class RollbackTests(PortalFixture portal)
{
    private readonly ClusterTopology _topology = Samples.Topology(Samples.Name());

    private ClusterTopology Newest => portal.Live.Find(_topology.Name)!.Head.Topology;

    [Fact]
    public async Task The_previous_voters_may_return_while_a_node_is_off_but_no_others()
    {
        await portal.CreateAsync(_topology);
        await using var off = await TestAgent.ConnectAsync(portal, _topology.Name, "web2");
        await off.ReportAsync(Pictures.Report(_topology, "web2", "lb1") with { MaxGroups = TopologyRules.MaxGroups });
        await portal.UntilAsync(_topology.Name, s => s.Nodes[^1].Report is not null);
        await ChangeAsync(now => WithoutVote(now, "web2"));

        using var admin = portal.Admin();
        var third = WithoutVote(Newest, "web1");
        using var planned = await admin.PutAsync($"/api/v1/clusters/{_topology.Name}/topology?dryRun=true", PortalFixture.Json(third));
        var plan = (await planned.Content.ReadFromJsonAsync<TopologyPlan>())!;
        using var refused = await portal.ChangeAsync(_topology.Name, _ => third);
        Assert.Equal(HttpStatusCode.Conflict, refused.StatusCode);
        Assert.Contains("web2 may not have it yet", plan.Refusal, StringComparison.Ordinal);
        Assert.Contains(plan.Problems, problem => problem.Standing == true);

        await RollBackAsync(1);
        Assert.Equal(4, Newest.Nodes.Sum(node => node.Votes));
    }

    [Fact]
    public async Task A_rollback_leaves_a_drain_and_a_maintenance_alone_unless_they_are_all_that_differs()
    {
        await portal.CreateAsync(_topology);
        await ChangeAsync(now => Drained(now, servers: 1) with
        {
            Description = "new",
            Nodes = [.. now.Nodes.Select(node => node with { Maintenance = node.Name == "lb2" })],
        });

        await RollBackAsync(1);
        Assert.Equal((null, true, true),
            (Newest.Description, Newest.VirtualServices[0].RealServers[0].Drain, Newest.Nodes[1].Maintenance));
        await RollBackAsync(1);
        Assert.Equal(3, portal.Live.Find(_topology.Name)!.Head.Revision.Number);

        await ChangeAsync(now => now with { Nodes = _topology.Nodes });
        await RollBackAsync(1);
        Assert.Empty(TopologyDiff.Compute(_topology, Newest));
    }

    [Fact]
    public async Task A_rollback_ends_drains_that_leave_a_service_without_a_server()
    {
        await portal.CreateAsync(_topology);
        await ChangeAsync(now => Drained(now, servers: 2) with { Description = "new" });

        await RollBackAsync(1);
        Assert.Empty(TopologyDiff.Compute(_topology, Newest));
    }

    [Fact]
    public async Task The_plan_of_a_rollback_names_the_node_that_it_returns_or_the_work_that_it_keeps()
    {
        await portal.CreateAsync(_topology);
        await ChangeAsync(now => ServiceEdits.TakeOut(Drained(now, servers: 1), "lb2"));
        Assert.Contains((await PlanAsync(1)).Problems, problem => problem.Code == OperationKind.InService);

        await ChangeAsync(now => now with { Description = "new" });
        await ChangeAsync(now => now with { Description = null });
        var plan = await PlanAsync(1);
        Assert.Empty(plan.Changes);
        Assert.Equal([OperationKind.OutOfService, OperationKind.Drain], plan.Problems.Where(p => p.Pointer == "").Select(p => p.Code));
    }

    private async Task<TopologyPlan> PlanAsync(int revision)
    {
        using var admin = portal.Admin();
        using var planned = await admin.PostAsync($"/api/v1/clusters/{_topology.Name}/revisions/{revision}/rollback?dryRun=true", null);
        return (await planned.Content.ReadFromJsonAsync<TopologyPlan>())!;
    }

    private static ClusterTopology WithoutVote(ClusterTopology topology, string name) =>
        topology with { Nodes = [.. topology.Nodes.Select(node => node.Name == name ? node with { Votes = 0 } : node)] };

    private static ClusterTopology Drained(ClusterTopology topology, int servers) => topology with
    {
        VirtualServices =
            [.. topology.VirtualServices.Select(s =>
                s with { RealServers = [.. s.RealServers.Select((r, i) => r with { Drain = i < servers })] })],
    };

    private async Task ChangeAsync(Func<ClusterTopology, ClusterTopology> change)
    {
        using var answer = await portal.ChangeAsync(_topology.Name, change);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    private async Task RollBackAsync(long number)
    {
        using var admin = portal.Admin();
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/api/v1/clusters/{_topology.Name}/revisions/{number}/rollback");
        request.Headers.TryAddWithoutValidation("If-Match", portal.Live.Find(_topology.Name)!.Head.ETag);
        using var answer = await admin.SendAsync(request);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }
}
