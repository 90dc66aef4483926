using System.Text.Json;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>keepalived runs lb1 and lb2, and the agents observe.</summary>
public sealed class WatchedClusterTests
{
    private const string Vip = "192.0.2.100";

    private static readonly string Script = "haproxy";
    private static readonly ClusterTopology Pair = Samples.Topology("web") with { Nodes = [.. Samples.Topology("web").Nodes.Take(2)] };
    private static readonly VirtualService Http = Pair.VirtualServices[0];
    private static readonly ClusterStatus Calm = Watched("lb1");
    private static readonly ClusterStatus Vacant = Told(Watched(), "lb1", watch => watch with { FormerAddresses = [Vip] });

    [Fact]
    public void The_master_is_the_owner_and_nothing_is_an_alert()
    {
        var view = ClusterView.Of(Calm);
        Assert.Equal(["lb1"], view.Group("vip")!.Owners);
        Assert.Equal(("observing", "lb1"), (view.Verdict.Word, view.Verdict.Data["node"]));
        Assert.Equal("lb1", Assert.Single(view.Services).Director!.Node);
        Assert.Empty(Faults(Calm));
    }

    [Fact]
    public void A_cluster_that_was_enrolled_to_be_watched_is_well_but_one_that_awaits_its_take_over_is_not()
    {
        var keyless = Keyless(Calm);
        var summary = ClusterJudge.Summary(keyless, Pictures.Now);
        Assert.Equal(("good", VerdictWord.Observing, 2), (summary.Verdict.Grade, summary.Verdict.Word, summary.NodesUp));
        Assert.Equal("warn", ClusterView.Of(Calm).Verdict.Grade);
        Assert.Equal("warn", ClusterView.Of(Keyless(Watched())).Verdict.Grade);

        var incomplete = ClusterView.Of(keyless with { Topology = keyless.Topology with { Incomplete = true } });
        Assert.Equal("warn", incomplete.Verdict.Grade);
        Assert.Contains("cannot take over", incomplete.Problems.Single(one => one.Code == ProblemCode.Observing).Message);

        static ClusterStatus Keyless(ClusterStatus status) =>
            status.With("lb1", report => report with { KeyIds = [0] }).With("lb2", report => report with { KeyIds = [0] });
    }

    [Theory]
    [InlineData(NodeWarning.DiskLow, ProblemSeverity.Warning)]
    [InlineData(NodeWarning.AlertUndelivered, ProblemSeverity.Warning)]
    [InlineData(NodeWarning.WatchdogRefused, ProblemSeverity.Info)]
    public void Only_a_warning_that_endangers_the_watching_counts(string code, ProblemSeverity severity)
    {
        var status = Calm.With("lb1", report => report with { Warnings = [$"{code} it: fails"] });

        Assert.Equal(severity, ClusterView.Of(status).Problems.Single(problem => problem.Code == code).Severity);
    }

    [Fact]
    public void A_cluster_is_well_again_once_all_its_nodes_are_handed_back()
    {
        var half = Told(Calm, "lb1", watch => watch with { HandedBack = true });

        Assert.Equal("warn", ClusterView.Of(half).Verdict.Grade);
        Assert.Equal("good", ClusterView.Of(Told(half, "lb2", watch => watch with { HandedBack = true })).Verdict.Grade);
    }

    [Fact]
    public void A_VIP_on_two_nodes_is_named_with_both_during_a_failover()
    {
        var verdict = ClusterView.Of(Changing(Watched("lb1", "lb2"), "lb2")).Verdict;
        Assert.Equal($"{Vip} (lb1, lb2)", verdict.Data["places"]);
    }

    [Fact]
    public void Two_masters_and_no_master_are_alerts_once_a_failover_would_be_over()
    {
        Assert.Equal(["address-twice vip"], Faults(Watched("lb1", "lb2")));
        Assert.Equal(["address-nowhere vip"], Faults(Vacant));
        Assert.Empty(Faults(Changing(Watched("lb1", "lb2"), "lb2")));
        Assert.Empty(Faults(Changing(Vacant, "lb1")));
    }

    [Fact]
    public void A_VIP_that_has_never_served_is_no_outage() => Assert.Empty(Faults(Watched()));

    [Fact]
    public void A_silent_node_is_neither_master_nor_known_to_lack_the_VIP()
    {
        var silent = Told(Calm, "lb2", watch => watch with { FormerAddresses = [Vip] }).WithNode("lb1", n => n with { Connected = false });
        Assert.Empty(ClusterView.Of(silent).Group("vip")!.Owners);
        Assert.Equal(["agent-away lb1"], Faults(silent));
    }

    [Fact]
    public void An_older_agent_may_hold_the_VIP() => Assert.Empty(Faults(Vacant.With("lb2", report => report.WithoutWatch())));

    [Fact]
    public void The_masters_table_shows_dead_servers_and_services()
    {
        Assert.Equal(["server-down 192.0.2.21:80"], Faults(Calm.With("lb1", r => r.Directing(Http, "192.0.2.21:80"))));
        Assert.Empty(Faults(Calm.With("lb2", r => r.Directing(Http, "192.0.2.21:80"))));
        var dead = Calm.With("lb1", r => r.Directing(Http, "192.0.2.21:80", "192.0.2.22:80"));
        Assert.Contains("service-dead http", Faults(dead));
        Assert.All(ClusterView.Of(dead).Problems.Where(p => p.Code != ProblemCode.Observing), p => Assert.Null(p.Remedy.Action));
    }

    [Fact]
    public void A_table_that_ldirectord_has_yet_to_fill_is_no_outage()
    {
        var empty = Calm.With("lb1", r => r with { Table = new() { Kind = TableKind.Kernel }, Checks = [] });
        Assert.Empty(Faults(Changing(empty, "lb1")));
        Assert.Equal(["service-dead http"], Faults(empty));
    }

    [Fact]
    public void A_VIP_that_stops_answering_the_standby_is_not_served()
    {
        VipObservation lost = new("vip", ClientTest.Neighbour, ObservationState.Failed) { Addresses = [Vip], Worked = true, Detail = "no" };
        Assert.Equal(["not-served vip"], Faults(Calm.With("lb2", r => r with { Observations = [lost] })));
    }

    [Fact]
    public void A_dead_standby_and_unequal_files_are_alerts()
    {
        Assert.Equal(["cannot-take-over lb2"], Faults(Told(Calm, "lb2", watch => watch with { Fault = "keepalived does not run" })));
        var first = Told(Calm, "lb1", watch => watch with { Settings = [new("auth_pass", "/a.conf:3", KeyId: 1, "aa")] });
        Assert.Equal(["files-differ "], Faults(WithSecond(keyId: 1, "bb")));
        Assert.Empty(Faults(WithSecond(keyId: 1, "aa")));
        Assert.Empty(Faults(WithSecond(keyId: 2, "bb")));

        ClusterStatus WithSecond(int keyId, string digest) =>
            Told(first, "lb2", watch => watch with { Settings = [new("auth_pass", "/b.conf:4", keyId, digest)] });
    }

    [Fact]
    public void A_split_brain_is_not_resolved_by_silence_or_by_an_agents_restart()
    {
        var twice = Watched("lb1", "lb2");
        var alert = Assert.Single(AlertConditions.Of(twice, Pictures.Now, 45));
        Assert.False(AlertRecovery.IsShown(alert, twice.WithNode("lb2", n => n with { Connected = false }), Pictures.Now));
        Assert.False(AlertRecovery.IsShown(alert, Changing(twice, "lb2"), Pictures.Now));
        Assert.True(AlertRecovery.IsShown(alert, Calm, Pictures.Now));
    }

    [Fact]
    public void Plans_and_readiness_do_not_count_what_the_predecessor_runs()
    {
        Assert.Empty(ClusterView.Of(Calm).WithoutWatch.Group("vip")!.Owners);
        Assert.Equal(Readiness(Calm.WithoutWatch()), Readiness(Calm));

        static string Readiness(ClusterStatus status) => JsonSerializer.Serialize(ReadinessCheck.Of(status, Pair).Risks);
    }

    [Theory]
    [InlineData(OperationKind.Standby)]
    [InlineData(OperationKind.OutOfService)]
    [InlineData(OperationKind.Drain)]
    [InlineData(OperationKind.Maintenance)]
    public void An_action_that_would_clear_a_machine_is_refused(string kind)
    {
        var request = kind == OperationKind.Drain
            ? new OperationRequest(kind, Service: Http.Name, RealServer: IpvsCompiler.ServerName(Http, Http.RealServers[0]))
            : new OperationRequest(kind, Node: "lb1");
        var error = new ActionPlanner(request, Calm.WithoutWatch()).Plan().Error;
        Assert.Equal(Codes.Conflict, error?.Code);
        Assert.StartsWith("The agents only observe", error!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_move_is_refused_with_the_reason_that_the_agents_only_observe()
    {
        var answer = new ActionPlanner(new(OperationKind.Move, Group: "vip", Target: "lb2"), Calm.WithoutWatch()).Plan();
        Assert.StartsWith("The agents only observe", $"{answer.Error!.Message}", StringComparison.Ordinal);
    }

    [Fact]
    public void Readiness_calls_a_watched_group_stopped_only_if_no_node_runs_it()
    {
        Assert.Empty(ReadinessCheck.Of(Calm, Pair).Stopped);
        Assert.Equal(["vip"], ReadinessCheck.Of(Vacant, Pair).Stopped);
    }

    [Fact]
    public void Beside_agents_that_run_groups_an_observer_owns_nothing()
    {
        var joined = Watched("lb2").With("lb1", _ => Pictures.Report(Pair, "lb1", owner: "lb1").Serving());
        Assert.Equal(["lb1"], ClusterView.Of(joined).Group("vip")!.Owners);
    }

    [Fact]
    public void A_failover_is_told_once_with_the_fault_that_the_former_master_shows_later_and_so_is_the_failback()
    {
        var portal = new Availability.PlayedCluster();
        portal.Play(Calm, looks: 5);
        portal.Play(Watched("lb2"), looks: 3);
        portal.Play(WithFailedScript(Watched("lb2"), "lb1"), looks: 30);
        portal.Play(Calm, looks: 20);

        var moves = portal.History.Facts.Events.SelectMany(fact =>
            portal.History.Moves.WatchedMovesEndedBy(new HashSet<long> { fact.Id }));
        var notices = new FailoverNotices(new PlainWording()).Of(moves, Calm, new Silencing(ClusterView.Of(Calm), Pictures.Now));

        Assert.Equal([("lb2", "warning", "On lb1, keepalived's script haproxy fails."), ("lb1", "info", "failback")],
            notices.Select(notice => (notice.To, notice.Severity, notice.Cause)));
        Assert.Contains(portal.Incidents(), one => one.Cause.Message.StartsWith("On lb1, keepalived's", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_short_stay_on_the_backup_is_two_failovers(int seconds)
    {
        var portal = new Availability.PlayedCluster();
        portal.Play(Calm, looks: 5);
        portal.Play(Watched("lb2"), seconds);
        portal.Happen(0, "lb1", EventKind.NodeStoodStill, ("durationMs", "5000"));
        portal.Play(Calm, looks: 20);

        Assert.Equal([("lb1", null), ("lb2", "lb1 did not run for 5 s.")],
            portal.History.Failovers(most: 20, portal.Now).Select(story => (story.To, story.ConditionError)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public void A_claim_beside_the_master_is_two_failovers(int looksThatShowIt)
    {
        var portal = new Availability.PlayedCluster();
        portal.Play(Calm, looks: 5);
        portal.Play(Changing(Watched("lb1", "lb2"), "lb2"), looksThatShowIt);
        portal.Play(Told(Calm, "lb2", watch => watch with { Changing = ["vip"], FormerAddresses = [Vip] }), looks: 7);
        portal.Play(Calm, looks: 20);

        Assert.Equal([("lb2", "lb1", null), ("lb1", "lb2", "lb2 took the VIP for a moment, although lb1 still had it.")],
            portal.History.Failovers(most: 20, portal.Now).Select(story => (story.From, story.To, story.ConditionError)));
    }

    [Fact]
    public void Clients_that_are_still_sent_to_the_former_master_are_not_served()
    {
        var status = Told(Calm, "lb2", watch => watch with { FormerAddresses = [Vip], Misdirected = [Vip] });
        var someArrive = status.With("lb1", report => report with { Traffic = [new("vip", Vip, 80) { Completes = true }] });

        var problem = Assert.Single(ClusterView.Of(status).Problems, one => one.Code == ProblemCode.NotServed);
        Assert.Equal($"{Vip} is not served. lb1 has the VIP, but clients' packets still go to lb2.", problem.Message);
        Assert.StartsWith("Announce the VIP on lb1", problem.Remedy.Message, StringComparison.Ordinal);
        Assert.Equal(("bad", "misdirected"), (ClusterView.Of(status).Verdict.Grade, ClusterView.Of(status).Verdict.Data["reason"]));
        Assert.Equal(["partly-served vip"], Faults(someArrive));
        Assert.Empty(Faults(Changing(status, "lb1")));
    }

    [Fact]
    public void A_script_that_fails_on_both_nodes_is_an_outage_unless_the_service_answers_at_the_VIP()
    {
        var tracked = Pair.Groups[0] with { Conditions = [new ScriptCondition { Name = Script, Command = ["/bin/true"], Weight = 20 }] };
        var one = WithFailedScript(Calm with { Topology = Pair with { Groups = [tracked, .. Pair.Groups.Skip(1)] } }, "lb1");
        var both = WithFailedScript(one, "lb2");

        Assert.DoesNotContain("not-served vip", Faults(one), StringComparer.Ordinal);
        Assert.Equal("bad", ClusterView.Of(Answering(ClientTest.Echo)).Verdict.Grade);
        Assert.All(ClusterView.Of(Answering(ClientTest.Echo)).Clients, outcome => Assert.Equal(ServedState.NotServed, outcome.State));
        Assert.Contains("not-served vip", Faults(Answering(ClientTest.Echo)), StringComparer.Ordinal);
        var other = tracked with { Conditions = [tracked.Conditions[0] with { Name = "haproxy-db" }] };
        Assert.DoesNotContain("not-served vip", Faults(both with { Topology = Pair with { Groups = [other] } }), StringComparer.Ordinal);
        Assert.Equal("warn", ClusterView.Of(Answering(ClientTest.Check)).Verdict.Grade);

        ClusterStatus Answering(ClientTest test) =>
            both.With("lb2", report => report with { Observations = [new("vip", test, ObservationState.Answered) { Addresses = [Vip] }] });
    }

    private static ClusterStatus WithFailedScript(ClusterStatus status, string node) =>
        Told(status, node, watch => watch with { Fault = Sentence.Text($"keepalived's script {Script} fails") });

    private static ClusterStatus Watched(params string[] masters) => Pair.Nodes.Select(node => node.Name).Aggregate(
        Pictures.Healthy(Pair, "lb1"), (status, node) => status.With(node, report => Observer(report, masters.Contains(node))));

    private static NodeReport Observer(NodeReport report, bool isMaster) => report.Directing(Http) with
    {
        Membership = new(),
        Peers = [],
        Groups = [],
        Addresses = [new() { Address = Vip, Set = isMaster, GateOpen = isMaster }],
        CutOver = new()
        {
            Observing = true,
            Predecessors = ["keepalived"],
            Watch = new() { Groups = [new() { Group = "vip", State = isMaster ? GroupState.Started : GroupState.Stopped }] },
        },
    };

    private static ClusterStatus Told(ClusterStatus status, string node, Func<WatchReport, WatchReport> change) =>
        status.With(node, report => report with { CutOver = report.CutOver! with { Watch = change(report.CutOver.Watch!) } });

    private static ClusterStatus Changing(ClusterStatus status, string node) =>
        Told(status, node, watch => watch with { Changing = ["vip"] });

    private static List<string> Faults(ClusterStatus status) =>
        [.. AlertConditions.Of(status, Pictures.Now, 45).Select(alert => $"{alert.Kind} {alert.Subject}")];
}
