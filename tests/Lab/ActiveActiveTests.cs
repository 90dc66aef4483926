using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

public sealed class ActiveActiveTests
{
    [Fact]
    [Trait("Suite", "extended")]
    public void Hashing_directors_drain_join_and_lose_their_servers_without_a_reset()
    {
        using var farm = new AnycastFarm(BgpDaemon.Bird, ForwardingMethod.Ipip, sync: false);
        DrainAndJoin(farm);
        farm.Cluster.Run(2, "ip rule add ipproto tcp dport 80 iif lo prohibit");
        farm.WaitFor(1, 3);
        farm.Cluster.WaitForStatus(2, "no real server of http answers");
        Assert.Equal(0, farm.Broken());
    }

    [Fact]
    [Trait("Suite", "soak")]
    public void Synchronised_directors_drain_join_and_die_without_a_reset_while_a_server_drains()
    {
        using var farm = new AnycastFarm(BgpDaemon.Frr, ForwardingMethod.Gate, sync: true);
        DrainAndJoin(farm);
        farm.DrainServer();
        farm.PowerOff(1);
        farm.WaitFor(2, 3);
        Assert.Equal(0, farm.Broken());
        Assert.Empty(farm.Cluster.Events(2, "table-drift"));
    }

    [Fact]
    [Trait("Suite", "soak")]
    public void A_director_reports_unheard_sync_and_withdraws_when_it_loses_servers_and_peers()
    {
        using var farm = new AnycastFarm(BgpDaemon.Bird, ForwardingMethod.Ipip, sync: true);
        var cluster = farm.Cluster;
        cluster.Until(() => cluster.Nodes.All(host => cluster.Report(host).Table.SyncUnheard is []), "working sync is not heard");
        cluster.Network.Detach(1, 1);
        WaitForProblem(1, "lb1 hears no connection sync from lb2");
        WaitForProblem(2, "lb2 hears no connection sync from lb1, so");
        cluster.Run(1, "for rack in 2 3 21 22; do ip route add prohibit 10.0.$rack.11; done");
        farm.WaitFor(2, 3);
        cluster.Run(1, "ip route del 10.0.21.11");
        farm.WaitFor(1, 2, 3);
        Assert.False(cluster.Report(1).Membership.Quorate);

        void WaitForProblem(int host, string text) => cluster.Until(
            () => cluster.Ask(host, new ControlRequest("status") { AskPeers = true }).Contains(text, StringComparison.Ordinal),
            $"the status lacks \"{text}\"");
    }

    private static void DrainAndJoin(AnycastFarm farm)
    {
        farm.Connect();
        Assert.Equal(["web1", "web2"], farm.Servers);
        farm.Cluster.Until(() => farm.Scheduled().All(count => count > 0), "a director gets no connection");
        farm.Cluster.Order(3, "standby");
        farm.WaitFor(1, 2);
        Assert.Equal(0, farm.Broken());
        farm.Rejoin(3);
        farm.WaitFor(1, 2, 3);
        Assert.Equal(0, farm.Broken());
    }
}
