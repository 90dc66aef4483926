using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Tests.State;

namespace ClusterPortal.Agent.Host.Tests.Revisions;

public sealed class StagedPriorityTests
{
    /// <summary>
    /// The portal has gone after the first stage, and peers do not pass a staged revision on. b has restarted since, so it does not know
    /// the revision of c.
    /// </summary>
    [RootFact]
    public void The_vip_fails_over_while_each_survivor_ranks_the_other_first()
    {
        using var cluster = new AgentCluster(hosts: 3);
        var topology = AttributeCluster.Directors(1, 2, 3);
        foreach (var host in cluster.Network.Hosts)
            cluster.Enrol(host, AgentCluster.NameOf(host), topology);
        var (a, b, c) = (topology.Nodes[0], topology.Nodes[1], topology.Nodes[2]);
        cluster.Store(2, topology with { Nodes = [a, b, c with { Priority = b.Priority + 1 }] });
        StateDirectory.Open(cluster.StateOf(2)).WriteRevision(cluster.Revision! with { OnTrial = true });
        foreach (var host in cluster.Network.Hosts)
            cluster.Start(host);
        cluster.Until(() => cluster.Owner == 1
            && cluster.Network.Hosts.All(host => cluster.TryReport(host)?.Membership is { MayRun: true, ViewMembers.Count: 3 }),
            "the cluster does not form");

        cluster.Kill(1);
        cluster.Network.Reboot(1);

        cluster.Until(() => cluster.Owner is 2 or 3, "the VIP does not fail over");
        Assert.Equal((2, 1), (cluster.Report(2).RevisionNumber, cluster.Report(3).RevisionNumber));
    }
}
