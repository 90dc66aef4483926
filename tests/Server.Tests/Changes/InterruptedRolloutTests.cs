using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>A change moves one group and restarts another, while its driver or a member fails.</summary>
[Trait("Work", "simulation")]
public sealed class InterruptedRolloutTests
{
    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [InlineData(false, false, false)]
    [InlineData(true, true, true)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    [InlineData(false, false, true)]
    public void The_driver_may_die_or_stall_before_and_after_each_step(bool isHarmful, bool dies, bool isStaged)
    {
        var steps = 0;
        new Site(isHarmful) { IsStaged = isStaged }.Play(atStep: () => steps++);
        Assert.True(steps >= (isHarmful ? 18 : 4), $"only {steps} steps");

        Assert.All(Enumerable.Range(1, steps), chosen =>
        {
            var site = new Site(isHarmful) { IsStaged = isStaged };
            var passed = 0;
            site.Play(atStep: () =>
            {
                if (++passed != chosen)
                    return;
                if (dies)
                    throw new OperationCanceledException();
                site.Cluster.Run(TimeSpan.FromSeconds(25));
            });
        });
    }

    [Theory]
    [InlineData(true, "n2", 3)]
    [InlineData(true, "n2", 8)]
    [InlineData(true, "n3", 40)]
    [InlineData(false, "n2", 3)]
    [InlineData(false, "n3", 40)]
    public void A_member_that_stalls_during_the_commit_does_not_change_the_result(bool isHarmful, string member, int seconds)
    {
        var site = new Site(isHarmful);
        site.Stall(member, seconds);

        site.Play(atStep: () => { });
    }

    [Fact]
    public void A_change_that_leaves_a_group_only_a_hung_member_is_undone_without_waiting_for_that()
    {
        var site = new Site(isHarmful: false);
        site.Stall("n2", seconds: 40);
        var began = site.Cluster.Elapsed;

        site.Apply(until: progress => progress.Phase == RolloutPhase.Recovering);
        site.Cluster.Run(TimeSpan.FromSeconds(3));

        Assert.Equal(["n1"], site.Cluster.Owners("mail"));
        Assert.InRange((site.Cluster.Elapsed - began).TotalSeconds, 0, 39);
    }

    private sealed class Site
    {
        private static readonly OcfResource App = SimulatedHosts.Program("app", startMs: 500);
        private static readonly Group Web = new() { Name = "web", Resources = [App] };
        private static readonly Group Mail = new() { Name = "mail", Resources = [new IpResource { Name = "ip", Address = "192.0.2.9" }] };

        private static readonly ClusterTopology First = new()
        {
            Name = "site",
            Failback = new() { Mode = FailbackMode.Off },
            Paths = [new() { Name = "lan", Kind = PathKind.Broadcast, Interface = "eth1" }],
            Nodes = [.. Enumerable.Range(1, 3).Select(i => new Node { Name = $"n{i}", Priority = 100 - i, Roles = [NodeRole.Director] })],
            Groups = [Web, Mail],
        };

        private readonly bool _isHarmful;
        private readonly SimulatedPortal _revisions;

        public Site(bool isHarmful)
        {
            _isHarmful = isHarmful;
            _revisions = new(Cluster, First, new Prng(1), Mutant.None);
            Cluster.Troubles.Behaviour = SimulatedHosts.BehaviourOf;
            Cluster.PowerOnAll();
            Cluster.Run(TimeSpan.FromSeconds(15));
        }

        public Cluster Cluster { get; } = new(First, 1, null, paths: 1);

        public bool IsStaged { get; init; }

        private ClusterTopology Draft => First with
        {
            Groups =
            [
                Web with { Resources = [_isHarmful ? App.With("fault", "fails") : App.With("port", "81")] },
                Mail with { PreferredOnly = true, Preferences = [new("n2", 100)] },
            ],
        };

        public void Stall(string member, int seconds)
        {
            var agent = Cluster[member].Agent!;
            Cluster.Scheduler.After(TimeSpan.Zero, agent.Pause);
            Cluster.Scheduler.After(TimeSpan.FromSeconds(seconds), agent.Resume);
        }

        public RolloutProgress Apply(Func<RolloutProgress, bool> until)
        {
            var plan = new TopologyPlan([], TopologyDiff.Compute(First, Draft)) { Impacts = _revisions.Plan(Draft, action: null).Impacts };
            return SimulatedMember.RollOut(Cluster, _revisions, Draft, plan, until);
        }

        public void Play(Action atStep)
        {
            Assert.Equal(["n1"], Cluster.Owners("mail"));

            _revisions.Driver.AtStep = atStep;
            if (IsStaged)
                Assert.Equal(_isHarmful, _revisions.RollOut(Draft) is not null);
            else
                Assert.Equal(_isHarmful ? RolloutPhase.Recovered : RolloutPhase.Confirmed, Apply(progress => progress.IsOver).Phase);
            Cluster.Run(TimeSpan.FromSeconds(3));

            Assert.Equal(_isHarmful ? 3 : 2, _revisions.Revisions.Count);
            Assert.Single(Cluster.Owners("web"));
            Assert.Equal([_isHarmful ? "n1" : "n2"], Cluster.Owners("mail"));
            Assert.All(ClusterView.Of(_revisions.Status()).Groups, group => Assert.Null(group.PinnedTo));
        }
    }
}
