namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>What a move and a restart do to a test that has worked, with real agents.</summary>
[Trait("Suite", "extended")]
public sealed class ServedTests
{
    [RootFact]
    public void A_group_that_opts_in_leaves_a_node_that_does_not_answer_and_fails_back_only_after_cleanup()
    {
        using var cluster = new TruthCluster(nodes: 3, ipv6: false, hasCheck: true, moves: true);
        cluster.WaitForOwner(1);
        cluster.WaitUntilServed();
        var repair = cluster.HangServer(fillQueue: false);
        cluster.WaitForOwner(2);
        cluster.WaitUntilServed();
        Assert.Contains("10.88.0.50 stopped answering b, c while it ran there", cluster.Status(), StringComparison.Ordinal);
        Assert.Contains("cleanup web", cluster.Status(), StringComparison.Ordinal);

        repair();
        cluster.Order(3, new Host.State.Control.ControlRequest("cleanup", Group: "web"));
        cluster.WaitForOwner(1);
    }

    [RootFact]
    public void A_move_to_a_node_whose_firewall_drops_the_port_is_critical_also_after_the_agents_restart()
    {
        using var pair = new TruthCluster(nodes: 2, ipv6: false, hasCheck: true);
        pair.WaitUntilServed();
        var (first, second) = (pair.Owner, 3 - pair.Owner);
        Until("10.88.0.50 served: Its client check passes on " + AgentCluster.NameOf(second));

        var open = pair.Filter(second, "inet", "input", "tcp dport 80 drop");
        pair.Order(first, "standby");
        Until("critical: 10.88.0.50 is not served. It no longer answers " + AgentCluster.NameOf(first));

        pair.Order(second, "restart");
        pair.WaitForStarts(second, 3);
        Until("[not-served]");
        open();
        Until("10.88.0.50 served: Its client check passes on " + AgentCluster.NameOf(first));

        void Until(string part) =>
            pair.Until(() => pair.Status().Contains(part, StringComparison.Ordinal), $"the status lacks \"{part}\"");
    }
}
