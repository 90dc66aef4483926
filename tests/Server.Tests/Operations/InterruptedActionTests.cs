using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Admission;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Operations;

[Collection(WaitingPortalCollection.Name)]
public sealed class InterruptedActionTests(PortalFixture portal) : PlayedCluster(portal)
{
    [Fact]
    public async Task Actions_that_reach_their_goal_after_their_portal_has_stopped_are_done()
    {
        await using var second = await SecondPortal.BesideAsync(Portal);
        await ReportingAsync(second.Portal);
        Agents[3].ReportsUpTo = 1;
        var move = await second.Portal.ActAsync(Topology.Name, OperationKind.Move, new { group = "vip", target = "lb2" });
        var maintenance = await second.Portal.ActAsync(Topology.Name, OperationKind.Maintenance, new { node = "web2" });
        await Portal.UntilAsync(Topology.Name, s => s.Operations.Count(o => o.Steps.Any(step => step.Name == "cluster")) == 2);

        await second.DisposeAsync();
        Agents[3].ReportsUpTo = long.MaxValue;
        Assert.Null((await Portal.EndedAsync(Topology.Name, maintenance)).Error);
        await Portal.UntilAsync(Topology.Name, s => s.Operations.Any(o => o.Id == move.Id && o.State == OperationState.Running));
        foreach (var agent in Agents)
            agent.Owner = "lb2";

        var moved = await Portal.EndedAsync(Topology.Name, move);
        Assert.Equal((OperationState.Done, null), (moved.State, moved.Error));
        Assert.All(moved.Steps, step => Assert.Equal(OperationState.Done, step.State));
    }

    [Fact]
    public async Task A_long_reason_is_cut_before_an_emoji_and_not_inside_it()
    {
        var why = new string('a', 499) + "😀";

        var action = await Portal.ActAsync(Topology.Name, OperationKind.Maintenance, new { node = "web2", why });

        Assert.Null((await Portal.EndedAsync(Topology.Name, action)).Error);
    }

    [Fact]
    public async Task The_first_lease_counts_from_the_time_of_the_database()
    {
        var operation = new ClusterOperation
        {
            Id = Guid.NewGuid(),
            Kind = OperationKind.Drill,
            Subject = Topology.Name,
            By = "admin",
            StartedAt = DateTimeOffset.UnixEpoch,
            State = OperationState.Done,
        };
        var cluster = Portal.Live.Find(Topology.Name)!.Head.Id;

        await Portal.Services.GetRequiredService<OperationStore>().AddAsync(cluster, operation, context: null, CancellationToken.None);

        Assert.Equal(1, await Portal.SqlAsync($"""
            DELETE FROM operations WHERE id = '{operation.Id}' AND owned_until - interval '15 seconds'
            BETWEEN (SELECT created_at FROM clusters WHERE id = cluster_id) AND now()
            """));
    }
}
