using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Trials;

/// <summary>When a saved change has met its purpose. The group runs on lb1 before it.</summary>
public sealed class ChangeGoalTests
{
    private static readonly ClusterTopology Running = Samples.Topology("web");
    private static readonly ClusterTopology Stopped = With(group => group with { Disabled = true });
    private static readonly GroupGoal Stop = new("vip", Runs: false);

    [Fact]
    public void A_stop_is_met_when_no_node_runs_the_group_however_long_that_takes()
    {
        Assert.Equal(("vip still runs on lb1", false), After(minutes: 30, Stopped, State(Stopped, GroupState.Stopping)));
        Assert.Equal((null, false), After(minutes: 30, Stopped, State(Stopped, GroupState.Stopped)));
    }

    [Fact]
    public void A_stop_fails_if_it_is_blocked_deferred_or_taken_back()
    {
        var maintenance = State(Stopped, GroupState.Started)
            .With("lb1", r => r with { Membership = r.Membership with { Maintenance = true } });

        Assert.Equal(("vip failed to stop on lb1: stuck", true), After(minutes: 1, Stopped, State(Stopped, GroupState.Blocked, "stuck")));
        Assert.Equal(("lb1 is in maintenance, so vip still runs there.", true), After(minutes: 1, Stopped, maintenance));
        Assert.True(After(minutes: 1, Stopped, State(Running, GroupState.Started), Stop).HasFailed);
    }

    [Fact]
    public void A_removed_group_that_failed_to_stop_fails_the_change_shows_in_the_status_and_can_be_cleaned_up()
    {
        var before = State(Stopped, GroupState.Blocked, "stuck");
        var now = ClusterView.Of(before with { Topology = Running with { Groups = [], VirtualServices = [] } });
        var goal = new ChangeGoal(ClusterView.Of(before), new TopologyPlan([], []), now.Status.Cluster.Revision);

        var problem = Assert.Single(now.Problems, one => one.Code == ProblemCode.GroupFailed);

        Assert.Equal("vip failed to stop on lb1: stuck", goal.Next(now, TimeSpan.Zero).Missing?.ToString());
        Assert.Equal("The removed group vip may still run on lb1, because its stop has failed: stuck", problem.Message);
        Assert.Equal(ProblemSeverity.Warning, problem.Severity);
        Assert.Equal(["lb1"], new ActionPlanner(problem.Remedy.Action!, now.Status).Plan().Value?.Nodes);
    }

    [Fact]
    public void What_is_added_to_a_group_that_is_down_must_run_too()
    {
        var vip = new IpResource { Name = "second", Address = "192.0.2.101" };
        var down = State(Running, GroupState.Stopped);
        var now = ClusterView.Of(down with { Topology = With(group => group with { Resources = [.. group.Resources, vip] }) });
        var goal = new ChangeGoal(ClusterView.Of(down), new TopologyPlan([], []), now.Status.Cluster.Revision);

        Assert.StartsWith("vip does not run completely yet", goal.Next(now, TimeSpan.Zero).Missing?.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_does_not_report_may_still_run_the_group()
    {
        var silent = State(Stopped, GroupState.Stopped).WithNode("lb1", node => node with { Connected = false });

        Assert.Equal(("lb1 is not reporting", true), After(minutes: 3, Stopped, silent));
        Assert.Equal((null, false), After(minutes: 3, Stopped, State(Stopped, GroupState.Stopped).Without("web2")));
    }

    [Fact]
    public void An_appended_resource_must_start()
    {
        var app = new CommandResource { Name = "app", Start = ["/bin/false"], Stop = ["/bin/true"] };
        var longer = With(group => group with { Resources = [.. group.Resources, app] });
        var failed = State(longer, GroupState.Started, "exit status 1")
            .With("lb1", r => r with { Groups = [r.Groups[0] with { RunsUpTo = Running.Groups[0].Resources[^1].Name, Failures = 1 }] });

        Assert.Equal(("vip failed to start on lb1: exit status 1", true), After(minutes: 1, longer, failed));
        Assert.Equal((null, false), After(minutes: 1, longer, State(longer, GroupState.Started)));
    }

    [Fact]
    public void A_removal_is_not_met_while_a_maintenance_defers_it()
    {
        var shorter = With(group => group with { Resources = [.. group.Resources.Skip(1)] });
        var deferred = State(shorter, GroupState.Started)
            .With("lb1", r => r with { Groups = [r.Groups[0] with { DeferredEdit = new(Unchanged: 0, []) }] });

        Assert.Equal(("vip keeps its previous resources until the cluster manages it again.", true), After(minutes: 1, shorter, deferred));
    }

    private static ClusterTopology With(Func<Group, Group> edit) => Running with { Groups = [edit(Running.Groups[0])] };

    /// <summary>All nodes have revision 2, and lb1 reports this of the group.</summary>
    private static ClusterStatus State(ClusterTopology topology, GroupState state, string? error = null)
    {
        var status = Pictures.Healthy(topology, "lb1")
            .With("lb1", r => r with { Groups = [r.Groups[0] with { State = state, Error = error }] });
        return status with
        {
            Cluster = status.Cluster with { Revision = 2 },
            Nodes = [.. status.Nodes.Select(node => node with { Report = node.Report! with { RevisionNumber = 2 } })],
        };
    }

    /// <summary>The result after the cluster has shown the same for so long.</summary>
    private static (string? Missing, bool HasFailed) After(int minutes, ClusterTopology saved, ClusterStatus now, GroupGoal? named = null)
    {
        var plan = new TopologyPlan([], TopologyDiff.Compute(Running, saved));
        var goal = new ChangeGoal(ClusterView.Of(Pictures.Healthy(Running, "lb1")), plan, revision: 2) { Named = named };
        Assert.False(goal.Next(ClusterView.Of(now), TimeSpan.Zero).HasFailed);
        var (missing, hasFailed) = goal.Next(ClusterView.Of(now), TimeSpan.FromMinutes(minutes));
        return (missing?.ToString(), hasFailed);
    }
}
