using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Operations;

/// <summary>When standby and move are through, have failed, or leave a pin. lb1 coordinates throughout.</summary>
public sealed class RelocationTests
{
    private static readonly ClusterTopology Topology = Samples.Topology("c");
    private static readonly CandidateReport InStandby = Out("lb1", "standby");
    private static readonly ClusterStatus Before = Status("lb1", "lb1", Chosen("lb1", "preferred"), Possible("lb2"));

    [Fact]
    public void Standby_is_through_only_when_the_group_serves_elsewhere()
    {
        var plan = Plan(new(OperationKind.Standby, "lb1"));
        Assert.NotNull(plan.WaitsFor(Status(owner: null, "lb2", InStandby, Chosen("lb2", "preferred"))));
        Assert.Null(plan.WaitsFor(Status("lb2", "lb2", InStandby, Chosen("lb2", "preferred"))));
    }

    [Fact]
    public void Standby_trusts_the_coordinator_about_a_node_that_cannot_reach_the_portal()
    {
        var plan = Plan(new(OperationKind.Standby, "lb1"));
        static ClusterStatus Silent(string? owner) =>
            Status(owner, "lb2", InStandby, Chosen("lb2", "preferred")).WithNode("lb2", n => n with { Connected = false });
        Assert.NotNull(plan.WaitsFor(Silent(owner: null)));
        Assert.Null(plan.WaitsFor(Silent("lb2")));
    }

    [Fact]
    public void A_cloud_VIP_needs_the_new_owners_report_and_a_failing_check_is_a_finding()
    {
        var vip = Topology.Groups[0].Resources.OfType<IpResource>().First() with { Attach = ["/bin/true"] };
        var cloud = Topology with { Groups = [Topology.Groups[0] with { Resources = [vip] }], VirtualServices = [] };
        var plan = Plan(new(OperationKind.Standby, "lb1"), Before with { Topology = cloud });
        var moved = (Status("lb2", "lb2", InStandby, Chosen("lb2", "preferred")) with { Topology = cloud })
            .With("lb2", r => r with { Cloud = [new("vip", vip.Address, CloudState.Unknown, "HTTP 503")] });

        Assert.Equal("lb2 does not report whether traffic for vip reaches it",
            plan.WaitsFor(moved.WithNode("lb2", n => n with { Connected = false }))?.ToString());
        Assert.Null(plan.WaitsFor(moved));
        Assert.EndsWith("is still attached: HTTP 503", Assert.Single(plan.Findings(moved)).ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("attach", "lease", "192.0.2.100 is not attached to lb2 yet")]
    [InlineData("attach", "former owner", "192.0.2.100 is not attached to lb2 yet")]
    [InlineData("routed", "lease", "lb2 does not announce 192.0.2.100 yet")]
    [InlineData("routed", "former owner", "lb2 does not announce 192.0.2.100 yet")]
    [InlineData("probe port", "lease", "the probe port of vip is not open on lb2 yet")]
    [InlineData("probe port", "former owner", "the probe port of vip is not open on lb2 yet")]
    public void A_move_waits_for_its_traffic_when_the_lease_or_the_former_owners_report_is_late(string delivery, string late, string wait)
    {
        var vip = new IpResource { Name = "address", Address = "192.0.2.100", Routed = delivery == "routed" ? true : null };
        var group = Topology.Groups[0] with
        {
            ProbePort = delivery == "probe port" ? 61000 : null,
            Resources = [delivery == "attach" ? vip with { Attach = ["/bin/true"] } : vip],
        };
        var topology = Topology with { Groups = [group], VirtualServices = [] };
        var plan = Plan(new(OperationKind.Move, Group: "vip", Target: "lb2"), Before with { Topology = topology });
        var started = (Status("lb2", "lb2", Possible("lb1"), Chosen("lb2", "move")) with { Topology = topology })
            .With("lb2", r => Owning(r) with { Cloud = [], Routing = new(true, [], [], []) { Announced = [] } });
        var delayed = late == "lease"
            ? started.With("lb2", r => r with { Addresses = [r.Addresses[0] with { GateOpen = false }] })
            : started.With("lb1", Owning);

        Assert.Equal(wait, plan.WaitsFor(delayed)?.ToString());
        Assert.Null(plan.WaitsFor(started.With("lb2", Owning)));

        NodeReport Owning(NodeReport report) => report with
        {
            Groups = [new() { Group = "vip", State = GroupState.Started }],
            Addresses = [new() { Address = vip.Address, Set = true, GateOpen = true }],
            Cloud = [new("vip", vip.Address, CloudState.Ready), new("vip", null, CloudState.Ready)],
            Routing = new(true, [], [], []) { Announced = [vip.Address] },
        };
    }

    [Fact]
    public void Standby_of_the_last_node_succeeds_and_says_what_is_stopped()
    {
        var (plan, now) = (Plan(new(OperationKind.Standby, "lb1")), Status(owner: null, target: null, InStandby, Out("lb2", "standby")));
        Assert.Null(plan.WaitsFor(now) ?? plan.Failure(now));
        Assert.Equal("vip is stopped: no other node may run it.", Assert.Single(plan.Findings(now)).ToString());
        Assert.Equal(["vip"], plan.Stopped(now));
    }

    [Fact]
    public void Cleanup_accepts_the_failure_that_the_status_shows_during_a_retry()
    {
        var retry = new GroupReport { Group = "vip", State = GroupState.Starting, Error = "it died", Failures = 2 };
        var status = Before.WithNode("lb1", n => n with { Report = n.Report! with { Groups = [retry] } });
        var offered = Shared.Status.ClusterView.Of(status).Problems.Single(p => p.Code == ProblemCode.GroupFailed).Remedy.Action!;

        var plan = new ActionPlanner(offered, status).Plan().Value;

        Assert.Equal(["lb1"], plan?.Nodes);
        Assert.NotNull(plan!.WaitsFor(status));
        Assert.Null(plan.WaitsFor(Before));
    }

    [Theory]
    [InlineData(GroupState.Failed, 9000L, "vip has failed again on lb1: it died")]
    [InlineData(GroupState.Starting, 9000L, "vip has failed again on lb1: it died")]
    [InlineData(GroupState.Blocked, 1000L, "vip failed to stop on lb1: it died")]
    [InlineData(GroupState.Failed, 1000L, null)]
    [InlineData(GroupState.Stopping, 1000L, null)]
    public void Cleanup_fails_if_the_group_has_failed_again_before_any_report_showed_it_cleared(GroupState state, long at, string? error)
    {
        var old = new GroupReport { Group = "vip", State = GroupState.Failed, Error = "it died", FailCount = 3, FailedAtUptimeMs = 1000 };
        var plan = Plan(new(OperationKind.Cleanup, Group: "vip"), Before.With("lb1", r => r with { Groups = [old] }));
        var again = Before.With("lb1", r => r with { Groups = [old with { State = state, FailedAtUptimeMs = at }] });

        Assert.IsType<ActionStep.Waiting>(plan.Next(again));
        Assert.Equal(error, plan.Failure(Later(again, TimeSpan.FromSeconds(5)))?.ToString());
    }

    [Fact]
    public void Standby_fails_with_the_error_of_the_start_once_no_node_is_left_also_during_a_retry()
    {
        var plan = Plan(new(OperationKind.Standby, "lb1"));
        var exhausted = Status(owner: null, target: null, InStandby, Out("lb2", "failed"));
        Assert.Null(plan.Failure(exhausted)); // an older failure, which the coordinator will retry
        Assert.NotNull(plan.WaitsFor(exhausted));
        Assert.Null(plan.Failure(Failed(Status(owner: null, "web1", InStandby, Out("lb2", "failed"), Chosen("web1", "preferred")))));
        Assert.Equal("vip failed to start on lb2, at resource address: a typo", plan.Failure(Failed(exhausted))?.ToString());
        Assert.NotNull(plan.Failure(Failed(Status(owner: null, "lb2", InStandby, Chosen("lb2", "retry")))));
    }

    [Fact]
    public void A_move_whose_start_fails_fails_although_the_group_is_back_and_leaves_no_pin()
    {
        var plan = Plan(new(OperationKind.Move, Group: "vip", Target: "lb2"));
        var back = Failed(Status("lb1", "lb1", Chosen("lb1", "preferred"), Out("lb2", "failed")));
        Assert.Contains("a typo", plan.Failure(back)?.ToString(), StringComparison.Ordinal);
        Assert.Equal(new AgentCommand(default, OperationKind.Move, "vip"), plan.Afterwards(back, true)?.Command);
    }

    [Fact]
    public void A_move_to_a_node_in_standby_is_refused()
    {
        var now = Status("lb1", "lb1", Chosen("lb1", "preferred"), Out("lb2", "standby"))
            .With("lb2", r => r with { Membership = r.Membership with { Standby = true } });
        var error = new ActionPlanner(new(OperationKind.Move, Group: "vip", Target: "lb2"), now).Plan().Error;
        Assert.Equal((Codes.Conflict, "vip cannot move to lb2 now: lb2 is in standby."), (error?.Code, error?.Message));
    }

    [Fact]
    public void A_move_waits_briefly_for_an_exclusion_that_only_the_coordinator_sees_and_then_fails_without_a_pin()
    {
        var now = Status("lb1", "lb1", Chosen("lb1", "preferred"), Out("lb2", "standby"));
        var plan = Plan(new(OperationKind.Move, Group: "vip", Target: "lb2"), now);
        Assert.Equal("vip cannot move to lb2 now: lb2 is in standby.", plan.Obstacle?.ToString());
        Assert.EndsWith("lb2 is in standby", plan.WaitsFor(now)?.ToString(), StringComparison.Ordinal);
        Assert.IsType<ActionStep.Waiting>(plan.Next(now));

        var later = Later(now, GracePeriod.ForExclusion);
        Assert.IsType<ActionStep.Failed>(plan.Next(later));
        Assert.Equal(new AgentCommand(default, OperationKind.Move, "vip"), plan.Afterwards(later, true)?.Command);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(Allowance.Interruption, true)]
    [InlineData(Allowance.Stop, false)]
    public void A_standby_that_stops_a_group_without_consent_fails_and_is_undone(string? allow, bool isUndone)
    {
        var plan = StopGuard.Around(Plan(new(OperationKind.Standby, "lb1")), StopGuard.Guarded(Before, allow, predicted: []));
        var stopped = Status(owner: null, target: null, InStandby, Out("lb2", "not-member"));
        Assert.IsNotType<ActionStep.Failed>(plan.Next(stopped));

        var later = Later(stopped, ServiceLoss.Grace);
        Assert.IsType(isUndone ? typeof(ActionStep.Failed) : typeof(ActionStep.Done), plan.Next(later));
        Assert.Equal(isUndone ? OperationKind.Online : null, plan.Undo(later)?.Command?.Verb);
    }

    [Fact]
    public void A_standby_is_not_undone_while_its_group_starts_elsewhere()
    {
        var plan = StopGuard.Around(Plan(new(OperationKind.Standby, "lb1")), ["vip"]);
        Assert.Null(plan.Undo(Status(owner: null, "lb2", InStandby, Chosen("lb2", "preferred"))));
    }

    [Theory]
    [InlineData(true, "possible", true)]
    [InlineData(false, "possible", true)]
    [InlineData(true, "ruled-out", true)]
    [InlineData(false, "ruled-out", false)]
    public void A_waiting_move_ends_when_the_agents_have_dropped_its_pin(bool wasSeen, string verdict, bool ends)
    {
        var plan = Plan(new(OperationKind.Move, Group: "vip", Target: "lb2"));
        if (wasSeen)
            Assert.Null(plan.Withdrawal(Status("lb1", "lb2", Possible("lb1"), Chosen("lb2", "move"))));
        var unpinned = Status("lb1", "lb1", Chosen("lb1", "preferred"), Possible("lb2") with { Verdict = verdict });
        var later = unpinned.At + (2 * LostPin.Grace);
        var stillUnpinned = unpinned with { At = later, Nodes = [.. unpinned.Nodes.Select(node => node with { ReportedAt = later })] };

        Assert.Null(plan.Withdrawal(unpinned));
        Assert.Equal(ends, plan.Withdrawal(stillUnpinned) is not null);
    }

    [Fact]
    public void A_waiting_move_ends_when_a_later_one_replaces_it_and_leaves_that_ones_pin_alone()
    {
        var plan = Plan(new(OperationKind.Move, Group: "vip", Target: "lb2"));
        Assert.Null(plan.Withdrawal(After("vip → lb2", "vip → lb1")) ?? plan.Withdrawal(After("other", "vip → lb2")));
        Assert.NotNull(plan.Withdrawal(After("vip → lb1", "vip → lb2")));
        Assert.Null(plan.Afterwards(After("vip → lb1", "vip → lb2"), true));

        static ClusterStatus After(params string[] newestFirst) => Before with
        {
            Operations = [.. newestFirst.Select(subject => new ClusterOperation
            {
                Id = Guid.NewGuid(), Kind = OperationKind.Move, Subject = subject, By = "ada", StartedAt = Pictures.Now,
            })],
        };
    }

    [Theory]
    [InlineData("lb1", null, true)]
    [InlineData("lb1", -60, false)] // released, it would leave at once
    [InlineData("lb2", null, false)] // the best node only while lb1 is away
    public void Only_a_move_to_the_preferred_node_ends_the_pin(string target, int? weight, bool ends)
    {
        var now = Status(target, target, Chosen(target, "move") with { Weight = weight }, target == "lb1" ? Possible("lb2") : InStandby);
        var plan = Plan(new(OperationKind.Move, Group: "vip", Target: target), now);
        Assert.Equal(ends, plan.Afterwards(now, false) is not null);
        Assert.Equal(!ends, plan.Note!.ToString().Contains("clusterportal release vip", StringComparison.Ordinal));
    }

    [Fact]
    public void The_last_report_of_a_silent_node_does_not_end_a_move()
    {
        var now = Status(owner: null, "lb2", Possible("lb1"), Chosen("lb2", "move"))
            .WithNode("lb2", n => n with { ReportedAt = Pictures.Now.AddMinutes(-1), Report = Pictures.Report(Topology, "lb2", "lb2") });
        Assert.NotNull(Plan(new(OperationKind.Move, Group: "vip", Target: "lb2")).WaitsFor(now));
    }

    [Fact]
    public void A_restart_that_is_passed_on_is_through_only_when_the_dependent_serves_again()
    {
        var app = new Group
        {
            Name = "app",
            Resources = [new SystemdResource { Name = "app", Unit = "app" }],
            Constraints = [new(ConstraintKind.After, "vip") { Restart = true }],
        };
        ClusterStatus With(GroupState state) => (Before with { Topology = Topology with { Groups = [.. Topology.Groups, app] } })
            .With("lb1", r => r with { Groups = [.. r.Groups, new() { Group = "app", State = state }] });
        var plan = Plan(new(OperationKind.Restart, Group: "vip"), With(GroupState.Started));
        ClusterEvent started = new(1, "c", "lb1", 1, Pictures.Now, EventKind.GroupStarted, EventSeverity.Info,
            new Dictionary<string, string> { ["group"] = "vip" });
        Assert.NotNull(plan.WaitsFor(With(GroupState.Stopped) with { RecentEvents = [started] }));
        Assert.Null(plan.WaitsFor(With(GroupState.Started) with { RecentEvents = [started] }));
    }

    private static ActionPlan Plan(OperationRequest request, ClusterStatus? status = null) =>
        new ActionPlanner(request, status ?? Before).Plan().Value!;

    private static ClusterStatus Later(ClusterStatus status, TimeSpan by) =>
        status with { At = status.At + by, Nodes = [.. status.Nodes.Select(node => node with { ReportedAt = status.At + by })] };

    private static CandidateReport Chosen(string node, string reason) => new(node, "chosen", 0, reason);

    private static CandidateReport Possible(string node) => new(node, "possible", 0, "lower-score");

    private static CandidateReport Out(string node, string reason) => new(node, "ruled-out", null, reason);

    private static ClusterStatus Status(string? owner, string? target, params CandidateReport[] candidates)
    {
        var waitingFor = target is null ? "no-candidate" : target == owner ? null : "start";
        return Pictures.Healthy(Topology, owner ?? "").With("lb1", r => r with
        {
            Membership = r.Membership with { Coordinator = "lb1", Standby = candidates.Contains(Out("lb1", "standby")) },
            Placement = [new() { Group = "vip", Target = target, WaitingFor = waitingFor, WaitingOn = target, Candidates = candidates }],
        });
    }

    private static ClusterStatus Failed(ClusterStatus status) => status with
    {
        RecentEvents =
        [
            new(1, "c", "lb2", 1, Pictures.Now, EventKind.GroupFailed, EventSeverity.Error,
                new Dictionary<string, string> { ["group"] = "vip", ["resource"] = "address", ["reason"] = "a typo" }),
        ],
    };
}
