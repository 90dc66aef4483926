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
        Assert.NotNull(yielded.AsStandby(new("web", IsServed: true), now).Mark);

        var repaired = yielded.AsStandby(new("web", IsServed: true) { IsRepaired = true }, now);

        Assert.Null(repaired.Mark);
        Assert.Null(repaired.AsOwner(outage, now).Mark);
    }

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
