using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Tests.Groups;

public sealed class StopLimitsTests
{
    private const long Revision = 5;

    private static readonly SystemdResource Unit = new() { Name = "app", Unit = "app" };

    private readonly PeerTable _peers = new();
    private readonly ClusterConfig _cluster;
    private readonly StopLimits _limits;

    public StopLimitsTests()
    {
        var topology = new ClusterTopology { Name = "c", Nodes = [new() { Name = "a" }, new() { Name = "b" }, new() { Name = "c" }] };
        var start = new NodeStart
        {
            Name = "a",
            Incarnation = 1,
            Topology = topology,
            Revision = Revision,
            RevisionHash = 1,
        };
        _cluster = new(start, new Roster());
        _limits = new(_cluster, new LocalNode(start, Instant.Past), _peers);
    }

    [Fact]
    public void The_node_says_how_long_its_unit_may_take()
    {
        Hear("b", seconds: 100);
        Hear("c", seconds: 700);

        Assert.Equal(100, SecondsOn("b", Unit));
        Assert.Equal(5, SecondsOn("b", Unit with { StopTimeoutMs = 5_000 }));
        Assert.Equal(0, SecondsOn("b", new IpResource { Name = "vip", Address = "192.0.2.1" }));
    }

    [Fact]
    public void A_node_that_has_said_nothing_gets_the_longest_time_of_the_others()
    {
        Hear("c", seconds: 700);
        Assert.Equal(700, SecondsOn("b", Unit));

        Hear("b", seconds: 0);
        Assert.Equal(700, SecondsOn("b", Unit));
    }

    [Fact]
    public void A_node_that_has_missed_a_shorter_timeout_keeps_its_longer_one()
    {
        Hear("b", seconds: 100, Revision - 1);
        Assert.Equal(100, SecondsOn("b", Unit with { StopTimeoutMs = 5_000 }));
    }

    [Fact]
    public void A_guest_needs_no_report() => Assert.Equal(375, SecondsOn("b", new VmResource { Name = "guest", Config = "guest" }));

    private void Hear(string node, int seconds, long revision = Revision) => _peers[_cluster.Roster.IndexOf(node)]
        .Resume(new Heartbeat { Revision = revision, LongestStop = TimeSpan.FromSeconds(seconds) }, Instant.Past, Instant.Past);

    private double SecondsOn(string node, Resource resource) =>
        _limits.Of(new Group { Name = "g", Resources = [resource] }, _cluster.Roster.IndexOf(node)).TotalSeconds;
}
