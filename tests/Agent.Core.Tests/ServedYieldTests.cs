using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Tests;

/// <summary>Nodes that poll every 2 s, under a placement that prefers the first node without a mark.</summary>
public sealed class ServedYieldTests
{
    [Theory]
    [InlineData(2, true)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(3, false)]
    public void A_fault_on_every_node_gives_one_move_and_then_ever_rarer_ones(int nodes, bool failback)
    {
        var moves = Day(nodes, failback, (_, _) => false);
        Assert.All(moves.Zip(moves.Skip(1)), pair => Assert.True(pair.Second.Second - pair.First.Second >= 298, $"{pair}"));
        Assert.InRange(moves.Count(move => move.Second > 43_200), 1, 5);
        Assert.Equal(nodes, moves.Select(move => move.To).Distinct().Count());
    }

    [Fact]
    public void A_group_that_is_served_does_not_return_to_the_broken_node() =>
        Assert.Equal(1, Assert.Single(Day(2, failback: true, (node, _) => node == 1)).To);

    [Fact]
    public void A_repaired_node_is_tried_again_without_an_operator_when_the_other_breaks() =>
        Assert.Equal([1, 0], Day(2, failback: false, (node, second) => node == (second < 3_600 ? 1 : 0)).Select(move => move.To));

    [Fact]
    public void A_repair_ends_the_mark_but_not_the_wait_before_the_next_move()
    {
        var now = new Instant(TimeSpan.TicksPerHour);
        var outage = new ServedFacts("web", ServedYield.MarkOf("web", Sentence.Verbatim("no answer")));
        var yielded = new ServedYield("web", 1, Instant.Past).AsOwner(outage, now);

        var repaired = yielded.AsStandby(Ports(Closed(80)), now).AsStandby(Ports(Open(80)), now);

        Assert.Null(repaired.Mark);
        Assert.Null(repaired.AsOwner(outage, now).Mark);
    }

    [Fact]
    public void Only_a_port_that_was_seen_closed_since_the_yield_shows_a_repair()
    {
        var now = new Instant(TimeSpan.TicksPerHour);
        var outage = new ServedFacts("web", ServedYield.MarkOf("web", Sentence.Verbatim("no answer")));
        var yielded = new ServedYield("web", 1, Instant.Past).AsOwner(outage, now);
        var closed = yielded.AsStandby(Ports(Closed(80), Closed(443)), now);

        Assert.NotNull(yielded.AsStandby(Ports(Open(80)), now).Mark);
        Assert.NotNull(closed.AsStandby(Ports(), now).Mark);
        Assert.NotNull(closed.AsStandby(Ports(Open(443)), now).Mark);
        Assert.NotNull(closed.AsStandby(Ports(Open(80), Closed(443)), now).Mark);
        Assert.Null(closed.AsStandby(Ports(Open(80), Open(443)), now).Mark);

        var later = now + TimeSpan.FromHours(1);
        Assert.NotNull(closed.AsOwner(outage, later).AsStandby(Ports(Open(80)), later).Mark);
    }

    private static PortTest Open(int port) => new("web", "lb1", port);

    private static PortTest Closed(int port) => new("web", "lb1", port, TestFailure.Refused);

    private static ServedFacts Ports(params PortTest[] tests) => new("web", IsServed: true) { OwnPorts = tests };

    private static List<(int Second, int To)> Day(int count, bool failback, Func<int, int, bool> answers)
    {
        var nodes = Enumerable.Range(0, count).Select(_ => new ServedYield("web", 1, Instant.Past)).ToList();
        var (moves, owner) = (new List<(int, int)>(), 0);
        for (var second = 0; second < 86_400; second += 2)
        {
            var now = new Instant(second * TimeSpan.TicksPerSecond);
            for (var node = 0; node < count; node++)
            {
                var isServed = answers(owner, second);
                var facts = new ServedFacts("web", isServed ? null : ServedYield.MarkOf("web", Sentence.Verbatim("no answer")), isServed,
                    PeerBacksOff: nodes.Where((_, peer) => peer != node).Any(peer => peer.IsBackingOff(now)),
                    OwnerIsStuck: nodes[owner].IsBackingOff(now) && nodes.TrueForAll(one => one.Mark is not null));
                nodes[node] = node == owner ? nodes[node].AsOwner(facts, now) : nodes[node].AsStandby(facts, now);
                var free = nodes.FindIndex(one => one.Mark is null);
                var target = failback ? Math.Max(free, 0) : nodes[owner].Mark is null || free < 0 ? owner : free;
                if (target != owner)
                    moves.Add((second, owner = target));
            }
        }

        return moves;
    }
}
