using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Control;

/// <summary>When the agent's own move and standby end, and how.</summary>
public sealed class MoveCommandTests
{
    [RootFact]
    [Trait("Suite", "soak")]
    public void They_wait_for_the_attachment_or_fail_with_its_error()
    {
        using var cluster = new VipCluster();
        var (fault, target) = (cluster.PathOf("fault"), cluster.PathOf("target"));
        File.WriteAllText(fault, "[ $1 = check ] || sleep 5");
        File.WriteAllText(cluster.PathOf("api"), $"""
            host=$(tail -c 2 /sys/class/net/eth0/address); [ $host = 1 ] || . {fault}
            if [ $1 = attach ]; then echo $host >{target}; else grep -q $host {target} || exit 3; fi
            """);
        var vip = new IpResource { Name = "vip", Address = $"{AgentCluster.Vip}", Attach = ["/bin/sh", cluster.PathOf("api")] };
        cluster.Start([new() { Name = "web", Resources = [vip] }]);
        cluster.WaitForOwner(1);

        var moved = cluster.Command(3, "move web b");
        Assert.Contains("move web → b: done", moved);
        Assert.Contains("clusterportal release web", moved);
        Assert.Equal("2\n", File.ReadAllText(target));
        Assert.Contains("standby b: done", cluster.Command(2, "standby"));
        Assert.Equal("1\n", File.ReadAllText(target));

        Assert.Contains("cannot move to b now: b is in standby", cluster.Command(1, "move web b", exitCode: 7));
        Assert.Contains("no other node may run it", cluster.Command(1, "standby --allow stop"));

        cluster.Order(1, "online");
        cluster.Command(1, "release web");
        cluster.WaitForOwner(1);
        File.WriteAllText(fault, "[ $1 = check ] || { echo denied >&2; exit 1; }");
        cluster.Command(2, "online");
        Assert.Contains("is not attached: exit status 1: denied", cluster.Command(1, "standby", exitCode: 1));
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void They_wait_for_the_announcement_or_fail_without_it()
    {
        using var cluster = new RoutedCluster(BgpDaemon.Bird);
        cluster.Start();
        cluster.WaitForService(1);
        cluster.Reconfigure(2, "s/export filter clusterportal/export where false/");

        Assert.Contains("cannot reach node2: the routing daemon does not export", cluster.Command(1, "move vip node2", exitCode: 1));
        cluster.WaitForService(1);
        Assert.Contains("standby node1: done", cluster.Command(1, "standby"));
        Assert.True(cluster.Serves(3));
    }
}
