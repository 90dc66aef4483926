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
    [InlineData(true, 3)]
    [InlineData(true, 8)]
    [InlineData(true, 40)]
    [InlineData(false, 3)]
    [InlineData(false, 40)]
    public void A_member_that_stalls_during_the_commit_does_not_change_the_result(bool isHarmful, int seconds)
    {
        var site = new Site(isHarmful);
        var agent = site.Cluster["n2"].Agent!;
        site.Cluster.Scheduler.After(TimeSpan.Zero, agent.Pause);
        site.Cluster.Scheduler.After(TimeSpan.FromSeconds(seconds), agent.Resume);

        site.Play(atStep: () => { });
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

        private RolloutProgress Apply(ClusterTopology draft)
        {
            var plan = new TopologyPlan([], TopologyDiff.Compute(First, draft)) { Impacts = _revisions.Plan(draft, action: null).Impacts };
            return SimulatedMember.RollOut(Cluster, _revisions, draft, plan, until: progress => progress.IsOver);
        }

        public void Play(Action atStep)
        {
            Assert.Equal(["n1"], Cluster.Owners("mail"));
            var restarted = Web with { Resources = [_isHarmful ? App.With("fault", "fails") : App.With("port", "81")] };
            var draft = First with { Groups = [restarted, Mail with { PreferredOnly = true, Preferences = [new("n2", 100)] }] };

            _revisions.Driver.AtStep = atStep;
            if (IsStaged)
                Assert.Equal(_isHarmful, _revisions.RollOut(draft) is not null);
            else
                Assert.Equal(_isHarmful ? RolloutPhase.Recovered : RolloutPhase.Confirmed, Apply(draft).Phase);
            Cluster.Run(TimeSpan.FromSeconds(3));

            Assert.Equal(_isHarmful ? 3 : 2, _revisions.Revisions.Count);
            Assert.Single(Cluster.Owners("web"));
            Assert.Equal([_isHarmful ? "n1" : "n2"], Cluster.Owners("mail"));
            Assert.All(ClusterView.Of(_revisions.Status()).Groups, group => Assert.Null(group.PinnedTo));
        }
    }
}
