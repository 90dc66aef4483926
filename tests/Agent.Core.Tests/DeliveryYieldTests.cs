using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Agent.Core.Execution.DeliveryState;

namespace ClusterPortal.Agent.Core.Tests;

/// <summary>Three nodes and the planner, with failback, for longer than a scenario can run.</summary>
public sealed class DeliveryYieldTests
{
    private static readonly Group Web = new()
    {
        Name = "web",
        Resources = [new IpResource { Name = "vip", Address = "192.0.2.1", Attach = ["/bin/true"] }],
    };

    private readonly DeliveryYield[] _nodes = [new(), new(), new()];
    private Instant _now;
    private Instant _movedAt;
    private int _owner;

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(60, false)]
    public void A_fault_of_all_nodes_stops_moving_the_group(int worksForSeconds, bool testsFlap)
    {
        Assert.InRange(Run(TimeSpan.FromHours(2), StateOf), 2, 12);
        Assert.Equal(0, Run(TimeSpan.FromHours(50), StateOf));

        DeliveryState StateOf(int node) => node == _owner ? (_now - _movedAt).TotalSeconds < worksForSeconds ? Delivered : Undelivered
            : testsFlap && _now.Ticks / TimeSpan.TicksPerMinute % 2 == 0 ? Unable : Able;
    }

    [Fact]
    public void A_repair_that_no_test_shows_is_found_by_a_retry()
    {
        Run(TimeSpan.FromMinutes(5), node => node == _owner ? Undelivered : Able);
        var repaired = (_owner + 2) % 3;
        Run(TimeSpan.FromMinutes(12), node => node != _owner ? Able : node == repaired ? Delivered : Undelivered);
        Assert.Equal(repaired, _owner);
    }

    [Fact]
    public void After_an_outage_of_all_nodes_the_next_fault_is_met_with_new_retries()
    {
        Run(TimeSpan.FromHours(3), node => node == _owner ? Undelivered : Able);
        Assert.Equal(0, Run(TimeSpan.FromMinutes(11), node => node == _owner ? Delivered : Able));
        var broken = _owner;
        Assert.Equal(1, Run(TimeSpan.FromHours(1), node => node != _owner ? Able : node == broken ? Undelivered : Delivered));
    }

    [Fact]
    public void A_failed_test_does_not_mark_an_owner() =>
        Assert.Empty(_nodes[0].Look([new("web", Unable, Sentence.Verbatim("refused")), new("web", Delivered)], _now));

    /// <returns>How often the group has moved.</returns>
    private int Run(TimeSpan time, Func<int, DeliveryState> stateOf)
    {
        var (moves, topology) = (0, new ClusterTopology { Name = "test", Groups = [Web] });
        NodeFacts[] members = [.. _nodes.Select((_, i) => new NodeFacts($"n{i}", 100 - i) { Member = true })];
        for (var end = _now + time; _now < end; _now += TimeSpan.FromSeconds(10))
        {
            var marks = _nodes.Select((node, i) => node.Look([new("web", stateOf(i), Sentence.Verbatim("refused"))], _now));
            var facts = new GroupFacts(Web, new Failback { Mode = FailbackMode.On })
            {
                Owner = _owner,
                Running = NodeSet.None.With(_owner),
                Candidates =
                    [.. marks.Select(m => new CandidateFacts { Eligibility = Eligibility.Of(topology, m).GetValueOrDefault("web") })],
            };
            if (Planner.Plan(new PlacementInput(members, [facts], _now))[0].Target is var target && target != _owner)
                (_owner, _movedAt, moves) = (target, _now, moves + 1);
        }

        return moves;
    }
}
