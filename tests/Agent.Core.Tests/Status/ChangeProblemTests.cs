using ClusterPortal.Agent.Simulation.Scenarios;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Core.Tests.Status;

/// <summary>What the status says after a bad change.</summary>
public sealed class ChangeProblemTests
{
    private const string Web = "3 nodes; group web of 192.0.2.1, service app";

    [Fact]
    public void A_failed_append_is_one_warning_that_names_the_resource_also_during_a_retry()
    {
        var view = After($"{Web}; start; extra cannot start on host1; a start of extra takes 4 s; "
            + "revise: group web of 192.0.2.1, service app, service extra; after 7 s");

        Assert.Equal(GroupState.Starting, view.Group("web")!.Foremost!.Value.Report.State);
        Assert.Equal("host1", view.OwnerOf("web"));
        var problem = Assert.Single(view.Problems);
        Assert.Equal((ProblemCode.GroupIncomplete, ProblemSeverity.Warning), (problem.Code, problem.Severity));
        Assert.Equal("Group web runs on host1 without extra, which does not start: it would not start (resource extra, failures: 1)",
            problem.Message);
        Assert.InRange((view.Status.At - problem.Since).TotalSeconds, 2.9, 3.1);
    }

    [Fact]
    public void A_rollback_leaves_no_problem_although_the_start_still_hangs()
    {
        var view = After($"{Web}; start; a start of extra takes 15 s; revise: group web of 192.0.2.1, service app, service extra; "
            + "after 1 s; revise: group web of 192.0.2.1, service app; after 1 s");

        Assert.Empty(view.Problems);
    }

    [Fact]
    public void A_stop_that_waits_for_a_maintenance_is_not_healthy()
    {
        var view = After($"{Web}; start; revise: host1 is in maintenance; revise: web is disabled; after 5 s");

        Assert.Equal(["host1"], view.HoldersOf("192.0.2.1"));
        Assert.Equal((VerdictWord.Degraded, ProblemCode.NodeMaintenance), (view.Verdict.Word, view.Verdict.Data["reason"]));
        Assert.EndsWith("web was told to stop, but runs until the cluster manages it again.",
            view.Problems.Single(p => p.Code == NodeWarning.EditDeferred).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_verdict_names_the_vip_of_an_unmanaged_group()
    {
        var verdict = After($"{Web}; start; revise: web is unmanaged; after 5 s").Verdict;

        Assert.Equal((VerdictWord.Healthy, "192.0.2.1", "host1"), (verdict.Word, verdict.Data["address"], verdict.Data["node"]));
    }

    [Fact]
    public void A_retry_keeps_the_failure_of_the_node_that_tries()
    {
        var view = After($"{Web}; web runs only on host1, host2; start; app cannot start on host2; a start of app takes 4 s; "
            + "standby host1; after 7 s");

        Assert.Equal(GroupState.Starting, view.Group("web")!.Foremost!.Value.Report.State);
        var problem = Assert.Single(view.Problems, p => p.Code == ProblemCode.GroupFailed);
        Assert.Equal("Group web has failed on host2: it would not start (resource app, failures: 1)", problem.Message);
        Assert.InRange((view.Status.At - problem.Since).TotalSeconds, 2.9, 3.1);
    }

    [Fact]
    public void No_quorum_by_ping_names_the_ping_group()
    {
        var view = After("2 nodes; quorum by ping; group web of 192.0.2.1; start; host1 loses the gateway; host2 loses the gateway; "
            + "after 5 s");

        Assert.Equal("No reporting node has quorum, because none reaches the ping group gateway.",
            view.Problems.Single(p => p.Code == ProblemCode.NoQuorum).Message);
        var plan = view.Group("web")!.Plan!;
        Assert.Equal("restore the connection from host1 to the ping group gateway, or correct its addresses",
            PlacementWords.Remedy(plan, plan.Remedies[0]));
    }

    [Fact]
    public void A_failover_that_waits_for_a_long_lease_says_for_how_long()
    {
        var view = After($"{Web}; start; revise: deadtime 200 s; after 2 s; revise: deadtime 2 s; after 3 s; power off host1; after 10 s");

        var problem = view.Problems.First(p => p.Code == NodeWarning.FailoverDelayed);
        Assert.Equal(ProblemSeverity.Warning, problem.Severity);
        Assert.Matches(@"host1 is unresponsive, .* waits for another 18[678] s\.$", problem.Message);
        var outage = Assert.Single(view.Problems, p => p.Code == ProblemCode.GroupDown);
        Assert.Contains(problem.Key, outage.Causes, StringComparer.Ordinal);
        Assert.Contains("node-lost:host1", outage.Causes, StringComparer.Ordinal);
    }

    private static ClusterView After(string lines)
    {
        var player = new Player("A bad change.\n" + lines.Replace("; ", "\n", StringComparison.Ordinal));
        foreach (var action in player.Actions)
            player.Do(action);
        return new SimulatedPortal(player.Cluster).Look();
    }
}
