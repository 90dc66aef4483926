using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.WhatIf;

public sealed class ReadinessTests
{
    private static readonly HeartbeatPath Lan = new() { Name = "lan", Kind = PathKind.Broadcast, Interface = "eth0" };
    private static readonly HeartbeatPath Direct = new() { Name = "direct", Kind = PathKind.Broadcast, Interface = "eth1" };
    private static readonly Group Vip = new() { Name = "vip", Resources = [new IpResource { Name = "address", Address = "192.0.2.100" }] };
    private static readonly Group Database = new() { Name = "db", Resources = [new SystemdResource { Name = "db", Unit = "db" }] };
    private static readonly FenceDevice Pdu = new() { Name = "pdu", Agent = "fence_apc", Nodes = ["a", "b", "c"], DelayMs = 45_000 };

    private static readonly ClusterTopology Three = new()
    {
        Name = "c",
        Nodes = [Node("a", NodeRole.Director), Node("b", NodeRole.Director), Node("c", NodeRole.Member)],
        Paths = [Lan, Direct],
        Groups = [Vip],
    };

    private static readonly ClusterTopology Pair = Three with { Nodes = [.. Three.Nodes.Take(2)] };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_successor_whose_port_fails_a_test_that_the_owner_passes_is_a_risk(bool ownerPasses)
    {
        PlacementReport[] plans = [new() { Group = "vip", Candidates = [new("b", "possible", 0, "")] }];
        var healthy = All(Healthy(Three), report => report with { Placement = plans });

        var status = healthy.With("a", report => report with { PortTests = [new("vip", "b", 80, TestFailure.Refused)] })
            .With("b", report => report with { PortTests = ownerPasses ? [new("vip", "a", 80)] : null });

        Assert.Equal(ownerPasses ? ["node a: outage of vip, delivery-failed"] : [], Risks(status));
        Assert.Equal(ownerPasses, ReadinessInputs.Of(status, Three) != ReadinessInputs.Of(healthy, Three));
    }

    [Fact]
    public void A_cable_between_the_directors_alone_needs_no_repair()
    {
        var member = Three.Nodes[2] with { Interfaces = new Dictionary<string, string> { ["eth1"] = LocalInterfaces.None } };
        var four = Three with { Nodes = [.. Pair.Nodes, member, member with { Name = "d" }] };
        Assert.Equal(["path lan: outage of vip, partial-path"], Risks(Healthy(four)));
    }

    [Theory]
    [InlineData(10_000L, true)]
    [InlineData(null, false)]
    public void A_plan_does_not_ask_for_fencing_if_every_candidate_has_a_watchdog(long? second, bool isRefuted)
    {
        var draft = Three with { Groups = [Vip with { Resources = [.. Vip.Resources, .. Database.Resources] }] };
        var status = Healthy(Three).With("a", r => r with { WatchdogMs = 10_000 }).With("b", r => r with { WatchdogMs = second });
        var warning = TopologyRules.Check(draft).Single(problem => problem.Code == "waits-for-fencing");
        Assert.Equal(isRefuted, ArmedWatchdogs.Refute(warning, draft, ClusterView.Of(status)));
    }

    [Fact]
    public void Three_voters_with_two_paths_survive_any_single_failure()
    {
        var readiness = Check(Healthy(Three));
        Assert.Equal((FailoverReadiness.Survives, "good", 5, 5), (readiness.Word, readiness.Grade, readiness.Failures, readiness.Checked));
    }

    [Fact]
    public void A_pair_with_majority_quorum_survives_neither_node() =>
        Assert.Equal(["node a: outage of vip, no-quorum", "node b: outage of vip, no-quorum"], Risks(Healthy(Pair)));

    [Fact]
    public void The_only_path_stops_a_majority_cluster_and_splits_a_classic_pair()
    {
        Assert.Equal(["path lan: outage of vip, single-path"], Risks(Healthy(Three with { Paths = [Lan] })));
        var classic = Pair with { Paths = [Lan], Quorum = new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true } };
        var risk = Assert.Single(Check(Healthy(classic)).Risks);
        Assert.Equal("If heartbeat path lan fails, vip would run on several nodes (split-brain).", risk.Message);
    }

    [Fact]
    public void A_classic_pair_keeps_its_rule_until_the_third_node_has_joined()
    {
        var grown = Three with { Paths = [Lan] };
        var pair = All(Healthy(Pair with { Paths = [Lan] }), r => r with { Membership = r.Membership with { VotesNeeded = 1 } });
        var status = pair with { Topology = grown, Nodes = [.. pair.Nodes, new NodeStatus { Name = "c" }] };
        Assert.Equal(["path lan: split-brain of vip, quorum-pending"], Risks(status));
        var answer = new Prediction(status, grown).Answer(new WhatIfQuestion { NodesLost = ["a"] }, draft: null);
        Assert.Equal("b", Assert.Single(answer.Groups).After);
        Assert.Contains("The previous quorum rule applies until these nodes have joined: c.", answer.Notes);
    }

    [Fact]
    public void A_spare_path_counts_only_if_it_works_and_has_its_own_interface()
    {
        var broken = Healthy(Three).With("a", r => r with
        {
            Peers = [.. r.Peers.Select(p => p with { Paths = [new() { Path = "direct", State = PathState.Down }] })],
        });
        Assert.Empty(Risks(broken)); // b and c still have quorum, and b takes over
        Assert.Equal(["path lan: outage of vip, path-down"], Risks(broken.With("b", r => r with
        {
            Peers = [.. r.Peers.Select(p => p with { Paths = [new() { Path = "direct", State = PathState.Down }] })],
        })));
        Assert.Equal(
            ["path lan: outage of vip, same-interface", "path direct: outage of vip, same-interface"],
            Risks(Healthy(Three with { Paths = [Lan, Direct with { Interface = "eth0", Port = 695 }] })));
    }

    [Fact]
    public void A_service_needs_a_working_fence_device_or_a_watchdog_however_slow()
    {
        var unfenced = Three with { Groups = [Database] };
        Assert.Equal(["node a: outage of db, no-fencing"], Risks(Healthy(unfenced)));
        Assert.Empty(Risks(All(Healthy(unfenced), r => r with { WatchdogMs = 60_000 })));
        var fenced = Healthy(unfenced with { FenceDevices = [Pdu] });
        Assert.Empty(Risks(fenced));
        Assert.Equal(
            ["node a: outage of db, fence-device-down"],
            Risks(All(fenced, r => r with { FenceDevices = [new("pdu", Ok: false, "timeout", Pictures.Now)] })));
    }

    [Fact]
    public void Whatever_keeps_the_other_director_from_taking_over_is_named()
    {
        var status = Healthy(Three);
        var failing = new ConditionReport { Group = "vip", Name = "app", Kind = "script", State = ConditionState.Failing, RulesOut = true };
        var standby = status.With("b", r => r with { Membership = r.Membership with { Standby = true } });
        Assert.Equal(["node a: outage of vip, standby"], Risks(standby));
        Assert.Equal(["node a: outage of vip, condition"], Risks(status.With("b", r => r with { Conditions = [failing] })));
        var pinned = Vip with { Preferences = [new("a", 1)], PreferredOnly = true };
        Assert.Equal(["node a: outage of vip, one-node"], Risks(Healthy(Three with { Groups = [pinned] })));
        var maintained = Three with { Nodes = [Three.Nodes[0], Three.Nodes[1] with { Maintenance = true }, Three.Nodes[2]] };
        Assert.Equal(["node a: outage of vip, maintenance"], Risks(Healthy(maintained)));
        Assert.Equal(["node a: outage of vip, one-node"], Risks(Healthy(Three with { Nodes = [Three.Nodes[0]] })));
    }

    [Fact]
    public void A_cluster_that_has_lost_a_voter_survives_no_further_node()
    {
        var status = All(Healthy(Three), r => r with { Peers = [.. r.Peers.Select(p => p with { Up = p.Node != "c" })] })
            .WithNode("c", n => n with { Connected = false });
        Assert.Equal(["node a: outage of vip, node-missing", "node b: outage of vip, node-missing"], Risks(status));
    }

    [Fact]
    public void With_one_replicating_standby_the_loss_of_it_or_of_the_primary_stops_commits()
    {
        var clone = new OcfResource { Name = "db", Type = "pgsqlms", OnEveryMember = true, Promotable = true, Coordinated = true };
        var role = new PrimaryResource { Name = "role", Of = "db" };
        var store = Vip with { Resources = [role, .. Vip.Resources], Constraints = [new(ConstraintKind.With, "servers")] };
        var status = All(Healthy(Three with { Groups = [new() { Name = "servers", Resources = [clone] }, store], FenceDevices = [Pdu] }),
            r => r with { Copies = [new("db", Primary: r.Node == "a", 1) { Replicating = true, NeededStandbys = 1 }] });
        var degraded = status.With("c", r => r with { Copies = [r.Copies![0] with { Replicating = false }] });

        Assert.Empty(Risks(status));
        Assert.Equal(["node a: outage of vip, cannot-commit", "node b: outage of vip, cannot-commit"], Risks(degraded));
        Assert.NotEqual(ReadinessInputs.Of(status, status.Topology), ReadinessInputs.Of(degraded, status.Topology));
    }

    [Fact]
    public void The_last_working_real_server_on_a_node_is_a_risk()
    {
        var status = Pictures.Healthy(Samples.Topology("c") with { Paths = [Lan, Direct] }, "lb1");
        Assert.Empty(Risks(status));
        var down = new CheckReport { Service = "http", RealServer = "192.0.2.22:80", State = CheckState.Down };
        Assert.Equal(["node web1: no-real-server of http, last-real-server"], Risks(status.With("lb1", r => r with { Checks = [down] })));
    }

    [Fact]
    public void What_is_not_running_not_reported_or_not_simulated_is_never_called_good()
    {
        var stopped = Check(Pictures.Healthy(Three, owner: "nobody"));
        Assert.Equal((FailoverReadiness.NotRunning, "vip"), (stopped.Word, Assert.Single(stopped.Stopped)));
        var blind = Check(Healthy(Three) with { Nodes = [.. Three.Nodes.Select(n => new NodeStatus { Name = n.Name })] });
        Assert.Equal((FailoverReadiness.Survives, true), (blind.Word, blind.FromTopologyOnly));
        var cutShort = ReadinessCheck.Of(Healthy(Three), Three, mostSteps: 1);
        Assert.Equal((FailoverReadiness.Incomplete, 3), (cutShort.Word, cutShort.Checked));
        var empty = Check(Healthy(Three with { Groups = [Vip with { Disabled = true }] }));
        Assert.All([stopped, blind, cutShort, empty], readiness => Assert.Equal("unknown", readiness.Grade));
    }

    [Fact]
    public void A_plan_that_runs_out_of_steps_still_warns_of_the_last_path()
    {
        var large = Three with { Nodes = [.. Three.Nodes, .. Enumerable.Range(1, 29).Select(n => Node($"m{n}", NodeRole.Member))] };

        var readiness = ReadinessCheck.After(Healthy(large), large, large with { Paths = [Lan] }, [new("vip", "a", "a", null, [])]);

        Assert.True(readiness.Checked < readiness.Failures);
        Assert.Contains(readiness.Risks, risk => risk is { Failure: ReadinessRisk.Path, Name: "lan" });
    }

    [Fact]
    public void A_change_is_judged_with_the_nodes_and_paths_that_it_adds()
    {
        var before = Pair with { Paths = [Lan] };
        PredictedGroup[] stays = [new("vip", "a", "a", null, [])];
        Assert.Equal(FailoverReadiness.Survives, ReadinessCheck.After(Healthy(before), before, Three, stays).Word);
        Assert.Equal(3, ReadinessCheck.After(Healthy(Three), Three, before, stays).Risks.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_risks_of_a_change_name_the_node_that_is_cut_off_unless_it_is_readdressed(bool repairs)
    {
        var cut = All(Healthy(Three), r => r with { Peers = [.. r.Peers.Select(p => p with { Up = r.Node != "b" && p.Node != "b" })] });
        var b = repairs ? Three.Nodes[1] with { Addresses = [new("lan", "192.0.2.12")] } : Three.Nodes[1];

        var risks = ReadinessCheck.After(cut, Three, Three with { Nodes = [Three.Nodes[0], b, Three.Nodes[2]] },
            [new("vip", "a", "a", null, [])]).Risks;
        Assert.Equal(repairs, risks.Count == 0);
        Assert.All(risks, risk => Assert.Contains("already without b.", risk.Remedy, StringComparison.Ordinal));
    }

    [Fact]
    public void Only_what_matters_outdates_a_result()
    {
        var status = Healthy(Three);
        var later = All(status, r => r with { Sequence = 99, UptimeMs = 5_000, Peers = [.. r.Peers.Select(p => p with { Missed = 3 })] });
        Assert.Equal(ReadinessInputs.Of(status, Three), ReadinessInputs.Of(later, Three));
        Assert.NotEqual(ReadinessInputs.Of(status, Three), ReadinessInputs.Of(Pictures.Healthy(Three, "b"), Three));
    }

    private static Node Node(string name, NodeRole role) => new() { Name = name, Roles = [role] };

    private static ClusterStatus Healthy(ClusterTopology topology) => Pictures.Healthy(topology, "a");

    private static ClusterStatus All(ClusterStatus status, Func<NodeReport, NodeReport> change) =>
        status with { Nodes = [.. status.Nodes.Select(n => n with { Report = change(n.Report!) })] };

    private static FailoverReadiness Check(ClusterStatus status) => ReadinessCheck.Of(status, status.Topology);

    private static string[] Risks(ClusterStatus status)
    {
        var readiness = Check(status);
        Assert.Equal(readiness.Failures, readiness.Checked);
        Assert.Empty(readiness.Stopped);
        return [.. readiness.Risks.Select(r => $"{r.Failure} {r.Name}: {r.Effect} of {string.Join(' ', r.Affected)}, {r.Reason}")];
    }
}
