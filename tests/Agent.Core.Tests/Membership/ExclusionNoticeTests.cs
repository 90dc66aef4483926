using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Tests.Membership;

public sealed class ExclusionNoticeTests
{
    private static readonly ExclusionNotice Removal =
        new("a", Incarnation: 7, Sequence: 1, "b", Revision: 6, KeyRetired: false, Serves: true);

    [Fact]
    public void A_fresh_answer_from_a_later_revision_dismisses_the_node() => Assert.True(Dismisses(Removal));

    [Fact]
    public void An_answer_to_another_heartbeat_or_from_an_older_revision_does_not()
    {
        Assert.False(Dismisses(Removal with { To = "b" }));
        Assert.False(Dismisses(Removal with { Incarnation = 8 }));
        Assert.False(Dismisses(Removal with { Sequence = 1_000 }));
        Assert.False(Dismisses(Removal with { Revision = 5 }));
        Assert.False(Dismisses(Removal, after: TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void Only_a_whole_notice_is_read()
    {
        var longest = Removal with { To = new('a', 64), By = new('b', 64), Sequence = ulong.MaxValue, Revision = long.MaxValue };
        var body = ExclusionCodec.Encode(longest);

        Assert.Equal(longest, ExclusionCodec.Decode(body));
        Assert.Null(ExclusionCodec.Decode([.. body, 0]));
        Assert.Null(ExclusionCodec.ReadHead(body));
        Assert.All(Enumerable.Range(0, body.Length), length => Assert.Null(ExclusionCodec.Decode(body.AsSpan(0, length))));
    }

    private static bool Dismisses(ExclusionNotice notice, TimeSpan after = default)
    {
        var topology = new ClusterTopology { Name = "pair", Nodes = [new Node { Name = "a" }, new Node { Name = "b" }] };
        var start = new NodeStart { Name = "a", Incarnation = 7, Topology = topology, Revision = 5, RevisionHash = 5 };
        var (node, now) = (new ClusterNode(start, default), default(Instant));
        node.Step(Tick.Instance, now, []);
        node.Step(notice, now + after, []);
        return node.Dismissed;
    }
}
