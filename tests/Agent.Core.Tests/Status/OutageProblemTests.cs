using ClusterPortal.Agent.Simulation.Scenarios;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Core.Tests.Status;

/// <summary>What the status says while a group waits for a lost node or for its data.</summary>
public sealed class OutageProblemTests
{
    private const string Stale = "3 nodes; quorum with witness host3; group disks of drbd disk; group store of primary disk-primary; "
        + "store runs with disks; start; after 3 s; cut the replication link of host2; after 3 s";

    private const string Fenced = "3 nodes; fence device for host1; group db of service mysql; start";

    [Fact]
    public void The_lost_node_with_the_only_current_copy_is_named()
    {
        var view = After($"{Stale}; power off host1; after 10 s");

        var problem = Assert.Single(view.Problems, p => p.Severity == ProblemSeverity.Critical);
        Assert.Equal("Group store is down: host1 has the only current copy.", problem.Message);
        Assert.Equal("Bring host1 back.", problem.Remedy.Message);
        var plan = ProblemWords.PlanOf(view, problem)!;
        Assert.Contains("run \"clusterportal-agent drbd-accept-copy disks\" on host2",
            PlacementWords.Remedy(plan, plan.Remedies[^1]), StringComparison.Ordinal);
        Assert.Equal(["host1"], problem.Nodes);
    }

    [Fact]
    public void After_a_standby_of_the_only_current_copy_each_node_keeps_its_reason()
    {
        var view = After($"{Stale}; standby host1; after 10 s");

        Assert.Equal("Bring host1 online.", Assert.Single(view.Problems, p => p.Code == ProblemCode.GroupDown).Remedy.Message);
        Assert.Matches("fails on host1: disk has no promotion score.* fails on host2[^:]*: disk may lack acknowledged writes",
            Assert.Single(view.Problems, p => p.Code == ProblemCode.ConditionFailed).Message);
    }

    [Theory]
    [InlineData(NodeWarning.ReplicaDegraded, "drbd-accept-copy disks\"")]
    [InlineData(NodeWarning.ReplicaSplit, "--discard-my-data disk\"")]
    public void The_remedy_of_a_warning_about_a_disk_has_real_names(string code, string command)
    {
        var status = After(Stale).Status;
        var warned = status.Nodes.Select(node => node with { Report = node.Report! with { Warnings = [$"{code} disk is in trouble"] } });

        var problems = ClusterView.Of(ClusterView.Judged(status with { Nodes = [.. warned] }, null)).Problems;

        Assert.Contains(command, problems.First(p => p.Code == code).Remedy.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Nodes_that_failed_differently_keep_their_errors()
    {
        var view = After("3 nodes; group web of service app; start; app cannot start on host2; app fails on host1; after 3 s");

        var message = Assert.Single(view.Problems, p => p.Code == ProblemCode.GroupFailed).Message;
        Assert.Contains("failed on host1: it died", message, StringComparison.Ordinal);
        Assert.Contains("failed on host2: it would not start", message, StringComparison.Ordinal);
    }

    [Fact]
    public void Fencing_that_is_under_way_asks_for_no_operator()
    {
        var view = After($"{Fenced}; fencing takes 30 s; power off host1; after 20 s");

        var problem = Assert.Single(view.Problems, p => p.Severity == ProblemSeverity.Critical);
        Assert.Equal((ProblemCode.GroupDown, WaitReasons.Fencing), (problem.Code, problem.Data["waiting"]));
    }

    [Fact]
    public void Fencing_that_has_failed_asks_for_an_operator_also_during_its_retry()
    {
        var view = After($"{Fenced}; fencing takes 10 s; host1 cannot be fenced; power off host1; after 30 s");

        var problem = Assert.Single(view.Problems, p => p.Severity == ProblemSeverity.Critical);
        Assert.Equal((ProblemCode.GroupBlocked, OperationKind.ConfirmFenced), (problem.Code, problem.Remedy.Action?.Kind));
    }

    [Fact]
    public void An_earlier_failure_of_fencing_does_not_count_once_the_node_has_returned()
    {
        var view = After($"{Fenced}; host1 cannot be fenced; power off host1; after 10 s; power on host1; after 10 s; "
            + "host1 can be fenced; fencing takes 30 s; power off host1; after 20 s");

        Assert.Equal(ProblemCode.GroupDown, Assert.Single(view.Problems, p => p.Severity == ProblemSeverity.Critical).Code);
    }

    private static ClusterView After(string lines)
    {
        var player = new Player("An outage.\n" + lines.Replace("; ", "\n", StringComparison.Ordinal));
        foreach (var action in player.Actions)
            player.Do(action);
        return new SimulatedPortal(player.Cluster).Look();
    }
}
