using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>What a move and a restart do to a test that has worked, with real agents.</summary>
[Trait("Suite", "extended")]
public sealed class ServedTests
{
    [RootFact]
    public void A_group_that_opts_in_leaves_a_node_that_does_not_answer_and_fails_back_only_after_cleanup()
    {
        using var cluster = Start(nodes: 3, moves: true);
        cluster.Until(() => cluster.IsCalm() && cluster.Owner == 1, "lb1 does not serve");
        WaitFor(cluster, "Its client check passes on lb2, witness"); // only a test that has passed can stop passing
        var repair = cluster.HangProxy(1);
        cluster.Until(() => cluster.Holders() is [2], "the VIP does not move");
        WaitFor(cluster, "192.0.2.100 served");
        WaitFor(cluster, "192.0.2.100 stopped answering lb2, witness while it ran there");
        Assert.Contains("cleanup proxy", cluster.Status(), StringComparison.Ordinal);

        cluster.Order(1, "restart");
        cluster.WaitForStarts(1, 3);
        AssertStillYields(cluster);
        cluster.Kill(1);
        cluster.Start(1);
        AssertStillYields(cluster);

        repair();
        cluster.Order(3, new Host.State.Control.ControlRequest("cleanup", Group: "proxy"));
        cluster.Until(() => cluster.Holders() is [1], "the VIP does not fail back");
    }

    [RootFact]
    public void A_move_to_a_node_whose_firewall_drops_the_port_is_critical_also_after_cleanup_and_the_agents_restart()
    {
        using var pair = Start(nodes: 2, moves: null);
        pair.Until(pair.IsCalm, "the pair does not serve");
        var (first, second) = (pair.Owner, pair.Standby);
        WaitFor(pair, $"192.0.2.100 served: Its client check passes on lb{second}");

        var open = pair.Input(second, "tcp dport 80 drop");
        pair.Order(first, "standby");
        WaitFor(pair, $"critical: 192.0.2.100 is not served. It no longer answers lb{first}");

        foreach (var host in (int[])[first, second])
            pair.Order(host, new Host.State.Control.ControlRequest("cleanup", Group: "proxy"));
        pair.Order(second, "restart");
        pair.WaitForStarts(second, 3);
        WaitFor(pair, "[not-served]");
        open();
        WaitFor(pair, $"192.0.2.100 served: Its client check passes on lb{first}");
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_move_to_a_node_without_the_clients_route_is_a_stop_in_the_plan_and_ends_when_that_node_yields()
    {
        using var cluster = new TruthCluster(TruthSite.All.First(site => site.Name == "haproxy-pair"));
        cluster.Until(cluster.IsCalm, "the pair does not serve");
        var (owner, target) = (cluster.Owner, cluster.Standby);
        using var client =
            new TruthClient(cluster.Network.Host(cluster.Network.Client), cluster.Vip, cluster.ClientAddresses, patience: 2);
        cluster.Until(() => cluster.Report(owner).Routes?.Any(route => route.UsedBy is not null) == true, "the owner sees no clients");
        var move = $"move proxy lb{target}";
        cluster.Command(3, move + " --dry-run --allow interruption");

        cluster.Run(target, "ip route del default");
        WaitFor(cluster, "[routes-differ]");
        Assert.Contains($"stops: it moves to lb{target}, which has no route to its clients in 0.0.0.0/0",
            cluster.Command(3, move + " --allow interruption", exitCode: null), StringComparison.Ordinal);
        Assert.Equal([owner], cluster.Holders());

        var said = cluster.Command(3, move + " --allow stop", exitCode: null);
        Assert.True(said.Contains($"cannot move to lb{target} now: it was not served on", StringComparison.Ordinal), said);
        cluster.Until(() => cluster.Holders().SequenceEqual([owner]) && client.AnsweredFor(0) > 1, "service does not return");
        WaitFor(cluster, $"proxy was not served on lb{target}, which is now its last resort: it had no route to the clients");
        Assert.DoesNotMatch("pinned|no-standby|condition served fails", cluster.Status());
    }

    private static void AssertStillYields(TruthCluster cluster)
    {
        cluster.Until(() => cluster.TryReport(1) is { Membership.ViewInstalled: true }, "lb1 does not return");
        var mark = Assert.Single(cluster.Report(1).Conditions, condition => condition.Kind == ConditionReport.ServedKind);
        Assert.NotNull(mark.KeyedDetail?.Key);
        WaitFor(cluster, "proxy was not served on lb1");
        Assert.Equal([2], cluster.Holders());
    }

    private static void WaitFor(TruthCluster cluster, string part) =>
        cluster.Until(() => cluster.Status().Contains(part, StringComparison.Ordinal), $"the status lacks \"{part}\"");

    /// <summary>Without a condition, so that only the client check notices a fault.</summary>
    private static TruthCluster Start(int nodes, bool? moves)
    {
        var pair = Examples.Read("haproxy-pair");
        var topology = pair with
        {
            Quorum = nodes == 2 ? new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true } : pair.Quorum,
            Nodes = [.. pair.Nodes.Take(nodes)],
            Groups =
            [
                new Group
                {
                    Name = "proxy",
                    Resources = pair.Groups[0].Resources,
                    MoveWhenNotServed = moves,
                    Failback = moves == true ? new() { Mode = FailbackMode.On } : null,
                    ClientCheck = new() { Type = CheckType.Negotiate, Service = "http", Request = "/health", IntervalMs = 1_000 },
                },
            ],
        };
        return new(new TruthSite("served", nodes, cluster =>
        {
            cluster.StartAll(topology);
            return topology;
        }));
    }
}
