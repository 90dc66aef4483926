using ClusterPortal.Agent.Simulation;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Operations;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>The portal dies or stalls while it follows a move. The next one has only the operation's stored context.</summary>
[Trait("Work", "simulation")]
public sealed class InterruptedActionTests
{
    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void A_move_to_the_preferred_node_has_its_true_result_and_leaves_no_pin(bool startFails, bool dies)
    {
        var steps = 0;
        new Site().MoveBack(startFails, atStep: () => steps++);
        Assert.True(steps >= 4, $"only {steps} steps");

        Assert.All(Enumerable.Range(1, steps), chosen =>
        {
            var site = new Site();
            var passed = 0;
            site.MoveBack(startFails, atStep: () =>
            {
                if (++passed != chosen)
                    return;
                site.Cluster.Run(TimeSpan.FromSeconds(dies ? 3 : 25));
                if (dies)
                    throw new OperationCanceledException();
            });
        });
    }

    [Fact]
    public void The_next_portal_returns_a_node_whose_group_has_left_it_and_starts_nowhere()
    {
        var steps = 0;
        new Site().TakeOutInVain(atStep: () => steps++);

        Assert.All(Enumerable.Range(1, steps).Take(12), chosen =>
        {
            var passed = 0;
            new Site().TakeOutInVain(atStep: () =>
            {
                if (++passed == chosen)
                    throw new OperationCanceledException();
            });
        });
    }

    [Fact]
    public void A_move_waits_for_a_stop_and_a_start_that_take_longer_than_the_topology_shows()
    {
        var site = new Site();
        site.Cluster.Troubles.Takes = TimeSpan.FromSeconds(100);
        site.MoveBack(startFails: false, atStep: () => { });
    }

    private sealed class Site
    {
        private static readonly OperationRequest Move = new(OperationKind.Move, Group: "web", Target: "n1");

        private static readonly ClusterTopology Topology = new()
        {
            Name = "site",
            Failback = new() { Mode = FailbackMode.Off },
            Paths = [new() { Name = "lan", Kind = PathKind.Broadcast, Interface = "eth1" }],
            Nodes = [.. Enumerable.Range(1, 3).Select(i => new Node { Name = $"n{i}", Priority = 100 - i, Roles = [NodeRole.Director] })],
            Groups = [new() { Name = "web", Resources = [SimulatedHosts.Program("app", startMs: 500)] }],
        };

        private readonly SimulatedPortal _portal;

        public Site()
        {
            _portal = new(Cluster, Topology, new Prng(1), Mutant.None);
            Cluster.Listener = _portal.Record;
            Cluster.PowerOnAll();
            Cluster.Run(TimeSpan.FromSeconds(15));
            Assert.Null(_portal.Act(_portal.Prepare(Move with { Target = "n2" })!));
        }

        public Cluster Cluster { get; } = new(Topology, 1, null, paths: 1);

        public void MoveBack(bool startFails, Action atStep)
        {
            Cluster.Troubles.FailStart("n1", "app", startFails);
            _portal.Driver.AtStep = atStep;

            var error = FollowWithAnyPortal(Move);
            Cluster.Run(TimeSpan.FromSeconds(20));

            Assert.StartsWith(startFails ? "web failed to start on n1" : "done", error ?? "done", StringComparison.Ordinal);
            Assert.Equal([startFails ? "n2" : "n1"], Cluster.Owners("web"));
            Assert.Null(ClusterView.Of(_portal.Status()).Group("web")!.PinnedTo);
        }

        public void TakeOutInVain(Action atStep)
        {
            Cluster.Troubles.FailStart("n1", "app", fails: true);
            Cluster.Troubles.FailStart("n3", "app", fails: true);
            _portal.Driver.AtStep = atStep;

            Assert.NotNull(FollowWithAnyPortal(new(OperationKind.OutOfService, "n2")));
            Cluster.Run(TimeSpan.FromSeconds(20));

            Assert.Equal(["n2"], Cluster.Owners("web"));
        }

        private string? FollowWithAnyPortal(OperationRequest request)
        {
            var context = StoredJson.Write(ActionOrigin.Of(request, _portal.Status()));
            var plan = _portal.Prepare(request)!;
            var operation = _portal.Add(request.Kind, plan.Subject, request);
            try
            {
                return _portal.Act(plan);
            }
            catch (OperationCanceledException)
            {
                return _portal.Follow(StoredJson.Read<ActionOrigin>(context).TryPlanAgain(_portal.Status(), operation)!);
            }
        }
    }
}
