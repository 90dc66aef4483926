namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>What a move and a restart do to a test that has worked, with real agents.</summary>
[Trait("Suite", "extended")]
public sealed class ServedTests
{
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
