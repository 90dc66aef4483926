namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>"Replace a node with one of another name" in docs/guides/backup.md.</summary>
[Trait("Suite", "soak")]
public sealed class MemberReplacementTests
{
    [RootFact]
    public void A_lost_node_of_a_pair_is_reinstalled_and_then_replaced_by_another_machine()
    {
        using var hosts = new AgentCluster(hosts: 3);
        hosts.Command(1, "init --node a --vip 10.88.0.50/24 --peer b=10.88.1.2");
        hosts.Start(1);
        hosts.WaitForStatus(1, "b DOWN");
        Join(2, secretOf: 1);
        hosts.WaitForOwner(1);

        hosts.Kill(1);
        hosts.Network.Reboot(1);
        Directory.Delete(hosts.StateOf(1), recursive: true);
        hosts.WaitForOwner(2);
        Join(1, secretOf: 2);

        var moved = hosts.Command(2, "export").Replace("10.88.1.1", "10.88.1.3");
        Assert.Contains("a does not have its new address yet", Apply(moved, exitCode: 7));
        Assert.Contains("a still has the cluster's keys", Apply(moved.Replace("- name: a", "- name: c"), exitCode: 0));
        hosts.WaitForStatus(1, "not-in-topology");
        Assert.Contains("a has been removed", hosts.Command(1, "rollback", exitCode: 1));
        Join(3, secretOf: 2);
        Assert.Contains("move vip → c: done", hosts.Command(2, "move vip c"));

        void Join(int host, int secretOf)
        {
            hosts.Command(host, $"join < {hosts.StateOf(secretOf)}/standalone/join-secret");
            hosts.Start(host);
            hosts.WaitForStatus(host, "2 of 2 votes");
        }

        string Apply(string topology, int exitCode)
        {
            File.WriteAllText(hosts.PathOf("edit.yaml"), topology);
            return hosts.Command(2, $"apply -f {hosts.PathOf("edit.yaml")}", exitCode);
        }
    }
}
