using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>A change on trial with real agents, and with a portal that ends in the middle of it.</summary>
[Trait("Suite", "extended")]
public sealed class RealTrialTests(ITestOutputHelper output)
{
    [RootFact]
    [Trait("Suite", "soak")]
    public Task While_the_portal_is_away_nobody_takes_what_is_on_trial_before_its_turn() => RealCluster.TellAsync(output, async cluster =>
    {
        var nodes = cluster.Topology.Nodes;
        var operation = await cluster.ApplyAsync(cluster.Topology with { Nodes = [nodes[0], nodes[1], nodes[2] with { Priority = 7 }] });
        await cluster.UntilAsync(s => s.Nodes.Single(n => n.Name == "b").Report!.RevisionNumber == 2, "b has the revision");
        await cluster.EndPortalAsync("KILL");

        // That nothing happens takes time to see: members hand revisions on after so long without the portal.
        await Task.Delay(RevisionExchange.Patience * 2);
        Assert.Equal((1, 2, 1), (cluster.RevisionOf(1).Number, cluster.RevisionOf(2).Number, cluster.RevisionOf(3).Number));

        await cluster.StartPortalAsync();
        var ended = await cluster.EndedAsync(operation);
        Assert.Equal((OperationState.Done, null), (ended.State, ended.Error));
        Assert.Equal(["b", "c", "a"], ended.Steps.OrderBy(s => s.At).Select(s => s.Name));
        await cluster.UntilAsync(_ => Enumerable.Range(1, 3).All(host => cluster.RevisionOf(host) is { Number: 2, OnTrial: false }), "everybody has the revision and may hand it on");
    });

    [RootFact]
    public Task A_change_that_deafens_the_standby_is_taken_back_also_by_the_next_portal() => RealCluster.TellAsync(output, async cluster =>
    {
        Guid operation;
        await using (var gate =
            await CommitGate.CloseAsync(cluster.ConnectionString, "INSERT ON revisions FOR EACH ROW WHEN (NEW.by = 'portal')"))
        {
            operation = await cluster.ApplyAsync(Deaf(cluster));
            await gate.ReachedAsync();
            await cluster.EndPortalAsync("KILL");
        }

        await cluster.StartPortalAsync();
        var ended = await cluster.EndedAsync(operation);
        Assert.Equal(OperationState.RolledBack, ended.State);
        await cluster.UntilAsync(s => s.Nodes.All(n => n.Report!.RevisionNumber == 3 && n.Report.Peers.Count(p => p.Up) == 2), "all hear each other again");
        await Wait.UntilAsync(
            async () => await cluster.AppliedAsync("a") is [.., "3"] && await cluster.AppliedAsync("b") is [.., "3"],
            "the events of the rollback are stored");
        Assert.Equal(["1", "3"], await cluster.AppliedAsync("a"));
        Assert.Equal(["1", "2", "3"], await cluster.AppliedAsync("b"));

        // The only path can change only on all nodes at once.
        var moved = await cluster.ApplyAsync(cluster.Topology with { Paths = [cluster.Topology.Paths[0] with { Port = 1_694 }] });
        ended = await cluster.EndedAsync(moved);
        Assert.Equal((OperationState.Done, null), (ended.State, ended.Error));
    });

    internal static ClusterTopology Deaf(RealCluster cluster) =>
        cluster.Topology with { Paths = [cluster.Topology.Paths[0] with { Kind = PathKind.Broadcast, Interface = "eht0" }] };
}
