using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Tests.Simulation;

/// <summary>What a node tells of each path to each peer.</summary>
public sealed class PathReportTests
{
    [Fact]
    public void Loss_and_jitter_are_those_of_the_network()
    {
        var cluster = Lab.Start(Lab.Hosts(3));
        Assert.All(Paths(cluster), path => Assert.Equal(0, path.LossPercent));

        cluster.Network.Weather = new Weather { Loss = new Ratio(1, 4), DelayMax = TimeSpan.FromMilliseconds(20) };
        cluster.Run(TimeSpan.FromMinutes(2));

        Assert.InRange(Paths(cluster).Average(path => path.LossPercent!.Value), 10, 40);
        Assert.InRange(Paths(cluster).Average(path => path.JitterMs!.Value), 1, 20);
        Assert.All(Paths(cluster), path => Assert.InRange(path.LastHeardMs!.Value, 0, 2_000));
    }

    [Theory]
    [InlineData("eth1", PathState.Down)]
    [InlineData("none", PathState.Unknown)]
    public void A_path_that_a_node_has_left_by_declaration_is_not_down(string localName, PathState expected)
    {
        var hosts = Lab.Hosts(3);
        var leaver = hosts.Nodes[1] with { Interfaces = new Dictionary<string, string> { ["eth1"] = localName } };
        var cluster = Lab.Start(hosts with
        {
            Nodes = [hosts.Nodes[0], leaver, hosts.Nodes[2]],
            Paths = [hosts.Paths[0], hosts.Paths[1] with { Interface = "eth1" }],
        });
        cluster.Network.Set(0, 1, path: 1, open: false);
        cluster.Network.Set(1, 0, path: 1, open: false);
        cluster.Run(Lab.Settled);
        Assert.Equal(expected, cluster.Report("host1").Peers[0].Paths[1].State);
        Assert.Equal(expected, cluster.Report("host2").Peers[0].Paths[1].State);
    }

    private static List<PathReport> Paths(Cluster cluster) => [.. cluster.Report("host1").Peers.SelectMany(peer => peer.Paths)];
}
