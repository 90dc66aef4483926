using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Operations;

/// <summary>What out-of-service and in-service change, and when they are over. lb1 is the director and also a real server.</summary>
public sealed class OutOfServiceTests
{
    private const string Own = "192.0.2.11:80";

    private static readonly ClusterTopology Topology = WithServers(Samples.Topology("c"),
        new() { Address = "192.0.2.11" }, new() { Address = "192.0.2.21" }, new() { Name = "web1", Address = "198.51.100.21" },
        new() { Address = "192.0.2.21", Port = 81, Drain = true }, new() { Address = "192.0.2.22" });

    private static readonly ClusterTopology Drained = ServiceEdits.DrainNode(Topology, "lb1");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_return_undoes_exactly_what_was_changed_however_often_both_are_repeated(bool wasInStandby)
    {
        var before = Topology with { Nodes = [.. Topology.Nodes.Select(n => n with { Standby = wasInStandby && n.Name == "web1" })] };

        var left = ServiceEdits.TakeOut(ServiceEdits.TakeOut(before, "web1"), "web1");
        var returned = ServiceEdits.Return(ServiceEdits.Return(left, "web1"), "web1");

        Assert.Equal([false, true, true, true, false], left.VirtualServices[0].RealServers.Select(server => server.Drain));
        Assert.True(left.Nodes[2].Standby);
        Assert.Equal(CanonicalJson.Write(before), CanonicalJson.Write(returned));
    }

    [Fact]
    public void A_rollback_neither_returns_a_node_nor_takes_one_out_again()
    {
        var left = ServiceEdits.TakeOut(Topology, "lb1");
        var editedWhileOut = left with { Description = "new" };
        var editedAfterReturn = Topology with { Description = "new" };

        Assert.Equal(CanonicalJson.Write(left), CanonicalJson.Write(RollbackTarget.Of(Topology, editedWhileOut, left)));
        Assert.Equal(CanonicalJson.Write(Topology), CanonicalJson.Write(RollbackTarget.Of(left, editedAfterReturn, Topology)));
    }

    [Fact]
    public void A_director_keeps_its_groups_until_its_own_connections_have_ended()
    {
        var drain = Plan(OperationKind.OutOfService, "lb1", Status(Topology));
        Assert.False(drain.Change!(Topology).Nodes[0].Standby);
        Assert.Equal($"http/{Own} still gets new connections", drain.WaitsFor(Status(Drained))?.ToString());
        Assert.Equal($"http/{Own}: 3 connections are still open", drain.WaitsFor(Status(Drained, weight: 0, open: 3))?.ToString());

        var idle = Status(Drained, weight: 0);
        Assert.Null(drain.WaitsFor(idle) ?? drain.Failure(idle) ?? drain.Withdrawal(idle));
        var leave = drain.Afterwards(idle, false)!;
        Assert.True(leave.Change!(Drained).Nodes[0].Standby);
        Assert.Equal("vip still runs on lb1", leave.WaitsFor(idle)?.ToString());
    }

    [Fact]
    public void The_groups_stay_if_their_successor_is_lost_during_the_drain()
    {
        var drain = Plan(OperationKind.OutOfService, "lb1", WithSuccessor(Status(Topology), "possible"));

        Assert.StartsWith("No other node can take over vip any more.",
            drain.Failure(WithSuccessor(Status(Drained, weight: 0), "ruled-out"))?.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_whose_vote_is_needed_is_not_said_to_be_safe_to_switch_off()
    {
        var plan = Plan(OperationKind.OutOfService, "lb2", Status(Topology).Without("web2"));
        var left = Status(plan.Change!(Topology));

        Assert.Equal("The vote of lb2 is needed: the other nodes have 2 of the 3 votes for quorum.", plan.Obstacle?.ToString());
        Assert.Contains("Do not switch lb2 off", plan.Failure(left.Without("web2"))?.ToString(), StringComparison.Ordinal);
        Assert.Null(plan.WaitsFor(left) ?? plan.Failure(left));
    }

    [Fact]
    public void The_votes_of_nodes_that_are_already_out_do_not_count()
    {
        var plan = Plan(OperationKind.OutOfService, "lb2", Status(ServiceEdits.TakeOut(Topology, "web2")));

        Assert.Equal("The vote of lb2 is needed while web2 is out of service: the others have 2 of the 3 votes for quorum.",
            plan.Obstacle?.ToString());
    }

    [Fact]
    public void A_node_is_returned_if_its_successor_stays_lost_but_not_if_a_later_edit_takes_that_away()
    {
        var unserved = Topology with { VirtualServices = [] };
        var plan = Plan(OperationKind.OutOfService, "lb1", WithSuccessor(Pictures.Healthy(unserved, "lb1"), "possible"));
        var left = plan.Change!(unserved);
        var lost = Stranded(left, ExclusionReason.NotMember);

        Assert.IsType<ActionStep.Waiting>(plan.Next(lost));
        Assert.Equal("vip runs nowhere, because lb2 is not a member of the cluster now.",
            plan.Failure(lost with { At = lost.At + ServiceLoss.Grace })?.ToString());
        Assert.Equal(CanonicalJson.Write(unserved), CanonicalJson.Write(plan.Undo(lost)!.Change!(left)));
        Assert.Null(plan.Undo(Stranded(ServiceEdits.TakeOut(left, "lb2"), ExclusionReason.Standby)));

        static ClusterStatus Stranded(ClusterTopology topology, string reason) => Pictures.Healthy(topology, "lb1").With("lb1", report =>
        {
            CandidateReport[] candidates = [new("lb1", "ruled-out", 0, ExclusionReason.Standby), new("lb2", "ruled-out", 0, reason)];
            return report with { Groups = [], Addresses = [], Placement = [new() { Group = "vip", Candidates = candidates }] };
        });
    }

    [Fact]
    public void The_return_is_over_when_the_server_gets_connections()
    {
        var plan = Plan(OperationKind.InService, "lb1", Status(Drained, weight: 0));

        Assert.Equal($"http/{Own} gets no connections yet", plan.WaitsFor(Status(Topology, weight: 0))?.ToString());
        Assert.Null(plan.WaitsFor(Status(Topology)));
    }

    [Fact]
    public void The_return_waits_until_the_coordinator_has_heard_that_a_condition_passes_again()
    {
        var group = Topology.Groups[0] with { Conditions = [new FileCondition { Name = "up", Path = "/run/up" }] };
        var topology = Topology with { Groups = [group] };
        ConditionReport passing = new() { Group = "vip", Name = "up", Kind = "file", State = ConditionState.Passing };
        var recovered = Status(topology).With("lb2", report => report with { Conditions = [passing] });
        CandidateReport[] candidates =
            [new("lb1", "chosen", 0, ""), new("lb2", "ruled-out", 0, ExclusionReason.Condition) { Condition = "up" }];
        var unheard = recovered.With("lb1", report => report with { Placement = [new() { Group = "vip", Candidates = candidates }] });

        var plan = Plan(OperationKind.InService, "lb2", unheard);
        Assert.Equal("lb2 has not confirmed it yet", plan.WaitsFor(unheard)?.ToString());
        Assert.Null(plan.WaitsFor(WithSuccessor(recovered, "possible")));
    }

    [Theory]
    [InlineData(CheckState.Up, 0, 2, true)]
    [InlineData(CheckState.Up, 2, 2, false)]
    [InlineData(CheckState.Failing, 2, 2, true)]
    [InlineData(CheckState.Down, 2, 2, false)]
    [InlineData(CheckState.Up, 0, 31, false)]
    public void Its_servers_stay_drained_while_a_director_trusts_a_check_from_before_the_request(
        CheckState state, int checkedAt, int reportedAt, bool waits)
    {
        var plan = Plan(OperationKind.InService, "lb1", Checked(CheckState.Up, 0, 0));

        Assert.Null(plan.Change);
        Assert.IsType<ActionStep.Waiting>(plan.Next(Checked(CheckState.Up, 0, 1)));
        Assert.Equal(waits, plan.Next(Checked(state, checkedAt, reportedAt)) is ActionStep.Waiting);
        Assert.Equal(CanonicalJson.Write(Topology), CanonicalJson.Write(plan.Afterwards(Status(Drained), false)!.Change!(Drained)));
    }

    [Fact]
    public void A_node_whose_server_is_known_to_be_down_returns_at_once() =>
        Assert.NotNull(Plan(OperationKind.InService, "lb1", Checked(CheckState.Down, 0, 0)).Change);

    [Fact]
    public void Every_action_that_waits_notices_that_its_goal_was_withdrawn()
    {
        var start = Status(Topology);
        var inStandby = start.With("lb1", report => report with { Membership = report.Membership with { Standby = true } });
        var stopped = start with { Topology = Topology with { Groups = [Topology.Groups[0] with { Disabled = true }] } };
        var maintained = Topology with { Nodes = [.. Topology.Nodes.Select(node => node with { Maintenance = true })] };

        AssertWithdrawn(new(OperationKind.OutOfService, "lb1"), Status(Drained), start);
        AssertWithdrawn(new(OperationKind.OutOfService, "lb1"), Status(Drained), Status(ServiceEdits.Undrain(Drained, "http/" + Own)));
        AssertWithdrawn(new(OperationKind.InService, "lb1"), start, Status(Drained));
        AssertWithdrawn(new(OperationKind.Drain, Service: "http", RealServer: Own), Status(Drained), start);
        AssertWithdrawn(new(OperationKind.Standby, "lb1"), inStandby, start);
        AssertWithdrawn(new(OperationKind.Maintenance, "lb1"), Status(maintained), start);
        AssertWithdrawn(new(OperationKind.Move, Group: "vip", Target: "lb2"), start, stopped);
        AssertWithdrawn(new(OperationKind.Restart, Group: "vip"), start, stopped);

        void AssertWithdrawn(OperationRequest request, ClusterStatus underWay, ClusterStatus withdrawn)
        {
            var plan = new ActionPlanner(request, start).Plan().Value!;
            Assert.True(plan.Withdrawal(underWay) is null, $"{request.Kind} is withdrawn too early");
            Assert.True(plan.Withdrawal(withdrawn) is not null, $"{request.Kind} goes on");
        }
    }

    [Fact]
    public void The_remedy_for_its_standby_is_the_return_and_not_an_edit()
    {
        var left = Status(ServiceEdits.TakeOut(Topology, "lb2"));

        Assert.Equal("When the work on lb2 is done, return it to service.",
            StandbyCause.Remedy(StandbyCause.Of(left, "lb2"), "lb2").ToString());
    }

    [Fact]
    public void A_drain_does_not_wait_for_a_connection_that_only_the_standby_remembers()
    {
        var stale = Status(Drained, weight: 0, open: 1).Nodes.Single(node => node.Name == "lb1").Report!.Table;
        var status = Status(Drained, weight: 0).With("lb2", report => report with { Table = stale });
        Assert.Null(DrainProgress.OpenConnections(status, "http", Own));
    }

    [Fact]
    public void A_standby_names_the_traffic_that_it_leaves()
    {
        var note = Plan(OperationKind.Standby, "web1", Status(Topology)).Note;
        Assert.Contains("real server of http", note?.ToString(), StringComparison.Ordinal);
        Assert.Null(Plan(OperationKind.Standby, "lb1", Status(Drained)).Note);
    }

    private static ActionPlan Plan(string kind, string node, ClusterStatus status) =>
        new ActionPlanner(new(kind, node), status).Plan().Value!;

    private static ClusterTopology WithServers(ClusterTopology topology, params RealServer[] servers) =>
        topology with { VirtualServices = [topology.VirtualServices[0] with { RealServers = servers }] };

    /// <summary>With this entry for lb1's own server in its table.</summary>
    private static ClusterStatus Status(ClusterTopology topology, uint weight = 1, uint open = 0) =>
        Pictures.Healthy(topology, "lb1").With("lb1", report =>
        {
            var directing = report.Serving().Directing(topology.VirtualServices[0]);
            DestinationReport own = new() { Remote = Own, Forward = "Route", Weight = weight, ActiveConnections = open };
            var row = directing.Table.Services[0] with { Destinations = [own, own with { Remote = "192.0.2.21:80", Weight = 1 }] };
            return directing with { Table = directing.Table with { Services = [row] } };
        });

    /// <summary>lb1 is drained, and reports this result for its own server. The times are seconds since the request.</summary>
    private static ClusterStatus Checked(CheckState state, int checkedAt, int reportedAt) =>
        Status(Drained, weight: 0).With("lb1", report => report with
        {
            At = Pictures.Now.AddSeconds(reportedAt),
            Checks = [.. report.Checks.Select(check => check with { State = state, At = Pictures.Now.AddSeconds(checkedAt) })],
        });

    private static ClusterStatus WithSuccessor(ClusterStatus status, string verdict) => status.With("lb1", report => report with
    {
        Placement = [new() { Group = "vip", Target = "lb1", Candidates = [new("lb1", "chosen", 0, ""), new("lb2", verdict, 0, "")] }],
    });
}
