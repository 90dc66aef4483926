using System.Globalization;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Simulation.Scenarios;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Tests.Membership;

public sealed class StandstillTests
{
    [Theory]
    [InlineData("host1", 3)]
    [InlineData("host2", 3)]
    [InlineData("host2", 20)]
    public void A_stunned_node_says_so_and_nobody_blames_the_network(string stunned, int seconds)
    {
        var logged = InPair($"{stunned} is stunned for {seconds} s");

        var (node, said) = Assert.Single(logged, one => one.Said.Kind == EventKind.NodeStoodStill);
        Assert.Equal(stunned, node);
        Assert.InRange(double.Parse(said.Data["durationMs"], CultureInfo.InvariantCulture) / 1_000, seconds - 0.3, seconds + 0.3);
        Assert.DoesNotContain(logged, one => one.Said.Kind == EventKind.NetworkPaused);
        Assert.DoesNotContain(logged, one => one.Said.Kind == EventKind.HeartbeatLate && one.Node == stunned);
    }

    [Fact]
    public void A_short_stun_does_not_explain_a_long_pause_of_the_network()
    {
        var logged = InPair("cut host1 from host2", "after 8 s", "host2 is stunned for 2 s");

        Assert.Single(logged, one => one.Said.Kind == EventKind.NetworkPaused);
    }

    private static List<(string Node, EmitEvent Said)> InPair(params string[] actions)
    {
        var player = new Player("A stun.\n\n2 nodes\nquorum as two nodes\ntwo halves may run\ngroup vip of 192.0.2.1\n");
        player.Do("start");
        player.Do("after 10 s");
        List<(string, EmitEvent)> logged = [];
        player.Cluster.Listener += (node, said) => logged.Add((node, said));
        foreach (var action in actions)
            player.Do(action);
        player.Do("after 20 s");
        return logged;
    }
}
