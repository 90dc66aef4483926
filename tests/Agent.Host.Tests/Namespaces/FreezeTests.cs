using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

[Trait("Suite", "extended")]
public sealed class FreezeTests
{
    [RootFact]
    public void With_the_no_quorum_policy_freeze_the_last_node_keeps_serving_its_VIP()
    {
        var vip = new IpResource { Name = "vip", Address = "10.88.0.50", PrefixLength = 24, Interface = "eth0" };
        using var cluster = new VipCluster();
        using var client = new VipClient(cluster.Network, [IPAddress.Parse(vip.Address)], TimeSpan.FromMilliseconds(20));
        var group = new Group { Name = "web", Preferences = [new NodePreference("a", 100)], Resources = [vip] };
        cluster.Start([group], topology => topology with
        {
            Quorum = new Quorum { NoQuorum = NoQuorumPolicy.Freeze },
            FenceDevices = [new FenceDevice { Name = "pdu", Agent = "fence_absent", Nodes = ["a", "b", "c"] }],
        });
        client.WaitFor(1);
        Wait.Until(() => cluster.HasAgreedOnQuorum(1), cluster.Logs); // until then a new cluster stops without a majority

        Wait.Until(() => cluster.Events(1, EventKind.GroupStarted).Count > 0, cluster.Logs);
        var lostBefore = cluster.Events(1, EventKind.LeaseLost).Count;
        cluster[2].Kill();
        cluster[3].Kill();
        var before = cluster.Report(1);
        var leaseEndMs = before.UptimeMs + before.Membership.LeaseRemainingMs;
        Wait.Until(() => cluster.Report(1) is { Membership.Quorate: false } now && now.UptimeMs > leaseEndMs + 2_000, cluster.Logs);

        Assert.True(cluster.Events(1, EventKind.LeaseLost).Count == lostBefore, cluster.Logs());
        client.WaitFor(1);
    }
}
