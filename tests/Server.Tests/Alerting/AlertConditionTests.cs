using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Alerting;

public sealed class AlertConditionTests
{
    private static readonly ClusterStatus Healthy = Pictures.Healthy(Samples.Topology("web"), "lb1").With("lb1", r => r.Serving());
    private static readonly ClusterStatus Silent = Healthy with { Nodes = [.. Healthy.Nodes.Select(n => n with { Connected = false })] };

    [Fact]
    public void An_owner_that_only_the_portal_cannot_hear_is_no_outage()
    {
        Assert.Empty(Faults(Healthy));
        Assert.Equal(["agent-away lb1"], Faults(Healthy.WithNode("lb1", n => n with { Connected = false })));
    }

    [Theory]
    [InlineData(null, "group-down vip")]
    [InlineData("no-candidate", "group-down vip")]
    [InlineData("fencing", "group-down vip")]
    [InlineData("cleanup", "group-blocked vip")]
    public void A_group_that_runs_nowhere_is_down_or_waits_for_an_operator(string? waitingFor, string fault) => Assert.Equal([fault],
        Faults(Healthy.With("lb1", r => r with { Groups = [], Placement = [new() { Group = "vip", WaitingFor = waitingFor }] })));

    [Fact]
    public void Fencing_that_has_failed_waits_for_an_operator()
    {
        PlacementReport plan = new() { Group = "vip", WaitingFor = "fencing", Remedies = [new("confirm-fenced", "lb2")] };
        Assert.Equal(["group-blocked vip"], Faults(Healthy.With("lb1", r => r with { Groups = [], Placement = [plan] })));
    }

    [Fact]
    public void Groups_that_a_predecessor_still_runs_are_not_down() =>
        Assert.Empty(Faults(Healthy.With("lb1", r => r with { Groups = [], CutOver = new() { Observing = true } })));

    [Fact]
    public void A_lone_survivor_without_quorum_reports_the_group_and_every_lost_node()
    {
        var alone = Silent.WithNode("lb2", n => n with { Connected = true })
            .With("lb2", r => r with { Membership = new() { Partition = ["lb2"] } });
        Assert.Equal(["node-lost lb1", "node-lost web1", "node-lost web2", "no-quorum ", "group-down vip"], Faults(alone));
    }

    [Theory]
    [InlineData("condition", true)]
    [InlineData("standby", true)]
    [InlineData("not-preferred", false)]
    public void A_group_loses_its_standby_only_if_it_had_one(string reason, bool lost)
    {
        PlacementReport plan =
            new() { Group = "vip", Candidates = [new("lb1", "chosen", 1, "preferred"), new("lb2", "ruled-out", null, reason)] };
        Assert.Equal(lost ? ["no-standby vip"] : [], Faults(Healthy.With("lb1", r => r with { Placement = [plan] })));
    }

    [Fact]
    public void A_warning_that_risks_the_next_failover_changes_the_verdict_and_stays_open_while_its_node_is_silent()
    {
        var sick = Healthy.With("lb2", r => r with { Warnings = [NodeWarning.LoopLate, NodeWarning.DiskRefuses] });
        var verdict = Shared.Status.ClusterJudge.Verdict(sick with { Topology = sick.Topology with { Groups = [] } }, Pictures.Now);
        Assert.Equal(("warn", "lb2", "disk-refuses"), (verdict.Grade, verdict.Data["nodes"], verdict.Data["fault"]));
        Assert.Equal(["disk-refuses lb2"], Faults(sick));
        Assert.Equal(["disk-low lb2"], Faults(sick.With("lb2", r => r with { Warnings = [.. r.Warnings, "disk-low /var: 0 MB free"] })));
        Assert.False(Resolves("disk-refuses", "lb2", Healthy.WithNode("lb2", n => n with { Connected = false })));
        Assert.True(Resolves("disk-refuses", "lb2", Healthy));
    }

    [Theory]
    [InlineData("state-unwritable Read-only file system", 7, "lb2")]
    [InlineData("loop-late", 6, "lb2")]
    [InlineData("loop-late", 0, "lb1")]
    public void A_quorum_without_a_coordinator_is_never_healthy_and_names_a_node(string warning, long term, string named)
    {
        var stuck = Healthy.Nodes.Aggregate(Healthy, (status, node) => status.With(node.Name,
            r => r with { Membership = r.Membership with { Coordinator = null, ViewInstalled = false, ViewTerm = 7 } }));
        stuck = stuck.With("lb2", r => r with { Warnings = [warning], Membership = r.Membership with { ViewTerm = term } });
        var verdict = Shared.Status.ClusterJudge.Verdict(stuck with { Topology = stuck.Topology with { Groups = [] } }, Pictures.Now);
        Assert.Equal(("bad", "no-coordinator", named), (verdict.Grade, verdict.Data["reason"], verdict.Data["nodes"]));
        Assert.Equal(named, AlertConditions.Of(stuck, Pictures.Now, 60).Single(alert => alert.Kind == "no-coordinator").Data["nodes"]);
        Assert.False(Resolves("no-coordinator", "", stuck));
        Assert.True(Resolves("no-coordinator", "", Healthy));
    }

    [Fact]
    public void A_node_that_left_because_of_its_disk_is_named_with_that_reason_and_not_as_a_partition()
    {
        var left = Healthy.With("lb2", r => r with
        {
            Warnings = ["state-unwritable Read-only file system"],
            Membership = new() { Partition = ["lb2"], Standby = true },
        });
        var verdict = Shared.Status.ClusterJudge.Verdict(left with { Topology = left.Topology with { Groups = [] } }, Pictures.Now);
        Assert.Equal(("warn", "lb2", "state-unwritable"), (verdict.Grade, verdict.Data["nodes"], verdict.Data["fault"]));
    }

    [Fact]
    public void A_dead_path_to_a_live_peer_is_lost_redundancy() => Assert.Equal(["path-down lan"], Faults(Healthy.With("lb1",
        r => r with { Peers = [new() { Node = "lb2", Up = true, Paths = [new() { Path = "lan", State = PathState.Down }] }] })));

    [Fact]
    public void Silence_counts_from_the_portals_own_start_and_anew_after_each_report()
    {
        var (timers, muchLater) = (new AlertTimers(silenceSeconds: 45, holdSeconds: 15), Pictures.Now.AddDays(1));
        Assert.All(Enumerable.Range(0, 45), _ => Assert.Empty(timers.Look(Silent, muchLater)));
        Assert.Empty(timers.Look(Healthy, Pictures.Now));
        Assert.All(Enumerable.Range(0, 45), _ => Assert.Empty(timers.Look(Silent, muchLater)));

        Assert.Equal("cluster-silent", Assert.Single(timers.Look(Silent, muchLater)).Alert.Kind);
    }

    [Fact]
    public void An_alert_is_resolved_by_good_reports_and_not_by_their_absence()
    {
        var timers = new AlertTimers(silenceSeconds: 45, holdSeconds: 15);
        var open = new ClusterAlerts([new("group-down", "vip", Pictures.Now, new Dictionary<string, string>())], []);
        Assert.All(Enumerable.Range(0, 30), _ => Assert.Empty(timers.Look(Silent with { Alerts = open }, Pictures.Now)));
        Assert.All(Enumerable.Range(0, 5), _ => Assert.Empty(timers.Look(Healthy with { Alerts = open }, Pictures.Now)));

        Assert.Equal((open.Open[0], false), Assert.Single(timers.Look(Healthy with { Alerts = open }, Pictures.Now)));
        Assert.Equal(5, timers.SecondsGone(open.Open[0]));
    }

    [Fact]
    public void What_another_node_said_in_the_previous_message_is_not_repeated_but_a_second_failure_is()
    {
        // The wall clock of web1 is 40 s slow.
        static ClusterEvent Low(string node, int second) => new(second, "web", node, second * 1_000_000L,
            Pictures.Now.AddSeconds(node == "web1" ? second - 40 : second),
            EventKind.PoolLow, EventSeverity.Error, new Dictionary<string, string> { ["service"] = "http" });
        var lines = new EventNotices(new PlainWording(), Shared.Status.ClusterView.Of(Silent));

        Assert.Empty(lines.Of([Low("web1", 4)], [Low("lb2", 0)]));
        Assert.Single(lines.Of([Low("web1", 30), Low("lb2", 31)], [Low("lb2", 0)]));
    }

    [Fact]
    public void A_nodes_maintenance_silences_its_loss_but_not_the_outage_and_that_of_all_nodes_silences_everything()
    {
        var alone = Silent.WithNode("lb2", n => n with { Connected = true })
            .With("lb2", r => r with { Membership = new() { Partition = ["lb2"] } });
        IReadOnlyList<ClusterAlert> With(Func<string, bool> maintained) => AlertConditions.Of(alone with
        {
            Topology = alone.Topology with { Nodes = [.. alone.Topology.Nodes.Select(n => n with { Maintenance = maintained(n.Name) })] },
        }, Pictures.Now, 45);

        Assert.Equal(["lb1"], With(node => node == "lb1").Where(a => a.Silenced).Select(a => a.Subject));
        Assert.Equal(["no-quorum", "group-down"], With(node => node != "lb2").Where(a => !a.Silenced).Select(a => a.Kind));
        Assert.Equal([true], With(_ => true).Select(a => a.Silenced).Distinct());
        Assert.StartsWith("No reporting node has quorum", With(_ => false)[^1].Data["cause"], StringComparison.Ordinal);
    }

    [Fact]
    public void A_real_server_has_recovered_when_a_check_passes_and_not_when_its_director_falls_silent()
    {
        const string Server = "192.0.2.21:80";
        static ClusterStatus Checked(CheckState state) =>
            Healthy.With("lb1", r => r with { Checks = [new() { Service = "http", RealServer = Server, State = state }] });

        Assert.Contains("server-down " + Server, Faults(Checked(CheckState.Down)));
        Assert.False(Resolves("server-down", Server, Checked(CheckState.Down).WithNode("lb1", n => n with { Connected = false })));
        Assert.True(Resolves("server-down", Server, Checked(CheckState.Up)));
    }

    [Fact]
    public void A_nodes_warning_is_sent_in_the_dashboards_words_and_not_as_its_code()
    {
        var alert = AlertConditions.Of(Healthy.With("lb2", r => r with { Warnings = [NodeWarning.DiskRefuses] }), Pictures.Now, 45)[0];
        Assert.Equal(EventKind.AlertOpened, new ProblemNotices(new PlainWording()).Firing("web", alert).Summary);
    }

    [Fact]
    public void A_group_whose_first_resource_is_disabled_is_not_down()
    {
        var (group, stopped) = (Healthy.Topology.Groups[0], Healthy.With("lb1", r => r with { Groups = [] }));
        var disabled = group with { Resources = [group.Resources[0] with { Disabled = true }, group.Resources[1]] };
        Assert.Empty(Faults(stopped with { Topology = Healthy.Topology with { Groups = [disabled] } }));
    }

    [Fact]
    public void A_group_that_now_waits_for_an_operator_or_cannot_be_seen_has_not_recovered()
    {
        var waits = Healthy.With("lb1", r => r with { Groups = [], Placement = [new() { Group = "vip", WaitingFor = "cleanup" }] });
        var unseen = Healthy.WithNode("lb1", n => n with { Connected = false });
        Assert.False(Resolves("group-down", "vip", waits));
        Assert.False(Resolves("group-down", "vip", unseen));
        Assert.False(Resolves("group-blocked", "vip", unseen));
        Assert.True(Resolves("group-blocked", "vip", Healthy));
        Assert.True(Resolves("group-down", "vip", unseen with { Topology = Healthy.Topology with { Groups = [] } }));
    }

    [Theory]
    [InlineData("ruled-out", "not-member", false)]
    [InlineData("ruled-out", "not-preferred", true)]
    [InlineData("possible", "lower-score", true)]
    public void An_unfit_standby_that_dies_has_not_recovered(string verdict, string reason, bool resolves)
    {
        PlacementReport plan = new() { Group = "vip", Candidates = [new("lb1", "chosen", 1, "preferred"), new("lb2", verdict, 0, reason)] };
        Assert.Equal(resolves, Resolves("no-standby", "vip", Healthy.With("lb1", r => r with { Placement = [plan] })));
    }

    [Theory]
    [InlineData(false, PathState.Down)]
    [InlineData(true, PathState.Up)]
    public void A_dead_path_whose_peer_dies_has_not_recovered(bool up, PathState state) => Assert.Equal(up, Resolves("path-down", "lan",
        Healthy.With("lb1", r => r with { Peers = [new() { Node = "lb2", Up = up, Paths = [new() { Path = "lan", State = state }] }] })));

    [Fact]
    public void A_lost_node_is_not_back_when_the_others_lose_quorum_too()
    {
        var split = Healthy.Nodes.Aggregate(Healthy, (s, n) => s.With(n.Name, r => r with { Membership = new() { Partition = [n.Name] } }));
        Assert.False(Resolves("node-lost", "lb2", split));
        Assert.True(Resolves("node-lost", "lb2", Healthy));
    }

    [Fact]
    public void A_new_group_is_no_outage_until_its_stage()
    {
        ClusterOperation rollout = new()
        {
            Id = Guid.Empty,
            Kind = OperationKind.Apply,
            Subject = "2",
            By = "ada",
            StartedAt = Pictures.Now,
            State = OperationState.Running,
        };
        var mail = new Group { Name = "mail", Resources = [new IpResource { Name = "smtp", Address = "192.0.2.101" }] };
        var staged = Healthy with
        {
            Cluster = Healthy.Cluster with { Revision = 2 },
            Topology = Healthy.Topology with { Groups = [.. Healthy.Topology.Groups, mail] },
            Operations = [rollout],
        };

        Assert.Empty(Faults(staged));
        Assert.Contains("group-down mail", Faults(staged with { Operations = [] }));
        Assert.Equal(["group-down mail"], Faults(staged with { Cluster = Healthy.Cluster }));
        Assert.Equal(["group-down vip"],
            Faults(staged.With("lb1", r => r with { Groups = [r.Groups[0] with { State = GroupState.Stopped }] })));
    }

    [Fact]
    public void A_warning_waits_for_the_outage_that_follows_it_but_not_for_one_that_keeps_ending()
    {
        var (lost, down) = (Healthy.Without("web1"), Healthy.Without("lb1", "web1"));
        Assert.Equal((25, "group-down no-quorum node-lost node-lost"), FirstSent(second => second < 10 ? lost : down));
        Assert.Equal((19, "node-lost"), FirstSent(second => second % 10 == 9 ? lost : down));
    }

    [Fact]
    public void What_never_ran_pages_late_or_never_and_an_upgraded_cluster_counts_as_started()
    {
        var (lost, down) = (Healthy.Without("web1"), Healthy.Without("lb1", "web1"));
        Assert.Equal(default, FirstSent(_ => down, Starts(down)));
        Assert.Equal((1_800, "node-lost"), FirstSent(_ => lost, Starts(lost)));
        Assert.Equal((15, "group-down no-quorum node-lost"), FirstSent(_ => down, Starts(lost)));
        Assert.Equal((15, "group-down no-quorum node-lost node-lost"), FirstSent(_ => down, Starts(down, "*")));

        static FirstStarts Starts(ClusterStatus seen, params string[] stored) =>
            FirstStarts.Unknown.WithStored(stored, Shared.Status.ClusterView.Of(seen));
    }

    [Fact]
    public void A_leader_condition_may_fail_on_the_standby_but_not_on_the_owner()
    {
        ConditionReport failing = new() { Group = "vip", Name = "primary", Kind = "script", State = ConditionState.Failing };
        CandidateReport[] nodes =
            [new("lb1", "chosen", 1, "preferred"), new("lb2", "ruled-out", null, "condition") { Condition = "primary" }];
        var status = Healthy.With("lb1", r => r with { Placement = [new() { Group = "vip", Candidates = nodes }] })
            .With("lb2", r => r with { Conditions = [failing] });

        Assert.Equal(["condition-failed vip/primary", "no-standby vip"], Faults(Declared(null)));
        Assert.Empty(Faults(Declared(true)));
        Assert.True(Resolves("no-standby", "vip", Declared(true)));
        Assert.Contains("condition-failed vip/primary", Faults(Declared(true).With("lb1", r => r with { Conditions = [failing] })));
        Assert.DoesNotContain("leader", CanonicalJson.Write(Declared(null).Topology), StringComparison.Ordinal);

        ClusterStatus Declared(bool? leader)
        {
            var condition = new ScriptCondition { Name = "primary", Command = ["is-primary"], Leader = leader };
            var group = status.Topology.Groups[0] with { Conditions = [condition] };
            return status with { Topology = status.Topology with { Groups = [group] } };
        }
    }

    private static (int Second, string Kinds) FirstSent(Func<int, ClusterStatus> at, FirstStarts? starts = null)
    {
        var timers = new AlertTimers(silenceSeconds: 45, holdSeconds: 15);
        return Enumerable.Range(0, 2_000)
            .Select(second => (second, Kinds: string.Join(' ', timers.Look(at(second), Pictures.Now, starts).Select(c => c.Alert.Kind))))
            .FirstOrDefault(sent => sent.Kinds.Length > 0);
    }

    private static bool Resolves(string kind, string subject, ClusterStatus status)
    {
        var open = new ClusterAlerts([new(kind, subject, Pictures.Now, new Dictionary<string, string> { ["nodes"] = "lb1" })], []);
        return new AlertTimers(silenceSeconds: 0, holdSeconds: 0).Look(status with { Alerts = open }, Pictures.Now).Any(c => !c.Open);
    }

    private static List<string> Faults(ClusterStatus status) =>
        [.. AlertConditions.Of(status, Pictures.Now, 45).Select(f => $"{f.Kind} {f.Subject}")];
}
