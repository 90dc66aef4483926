using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Core.Tests.Status;

/// <summary>The problems and the failover readiness of a simulated database, from what its copies really report.</summary>
public sealed class DatabaseStatusTests
{
    private readonly Player _player = new("""
        A database.
        3 nodes
        fence device for host1, host2, host3
        group servers of database db
        group database of role db-primary, 192.0.2.100
        database runs with servers
        servers moves after 3 failures
        database moves after 3 failures
        """);

    public DatabaseStatusTests() => After("start; fenced machines stay off; after 10 s");

    [Fact]
    public void One_full_disk_is_one_problem_with_one_remedy()
    {
        var view = After("the database of host2 lags by 1 rows; the database of host3 lags by 1 rows; after 1 s; "
            + "the database disk of host1 fills up; after 40 s");

        Assert.Equal("Condition db of servers fails on host1: the disk of /data is full", Warnings(view));
        Assert.Equal("Free some space on that disk of host1. The cluster then tries the copy again.", view.Problems[0].Remedy.Message);
        // The killed primary has rows that no standby got, and rewinds.
        Assert.Empty(Warnings(After("the faults of the database end; after 40 s")));
    }

    [Theory]
    [InlineData("the database of host1 hangs", "the server does not answer")]
    [InlineData("the database disk hangs on host2, host3", "its standby is connected, but confirms nothing")]
    public void A_primary_that_cannot_commit_is_critical(string fault, string cause)
    {
        var problem = After(fault + "; after 12 s").Problems.Single(one => one.Severity == ProblemSeverity.Critical);

        Assert.Equal($"host1 warns: cannot-commit db: no write succeeds: {cause}", problem.Message);
    }

    [Theory]
    [InlineData("the database disk of host3 fills up", "host3 warns: copy-behind")]
    [InlineData("standby host3; after 5 s; the database disk of host1 fills up", "host1 warns: cannot-commit")]
    public void A_server_that_keeps_running_names_its_full_disk(string story, string warning) =>
        Assert.Contains(warning + " db: the disk of /data is full", Warnings(After(story + "; after 10 s")), StringComparison.Ordinal);

    [Fact]
    public void A_setting_that_is_mistyped_just_before_a_failover_ends_no_standby()
    {
        var view = After("a setting is mistyped on host2, host3; standby host1; after 30 s");

        Assert.Equal([false, true, true], _player.Cluster.Database!.Servers.Select(server => server.Runs));
        Assert.All(view.Problems, problem => Assert.DoesNotContain("accept-copy", problem.Remedy.Message, StringComparison.Ordinal));
        Assert.NotNull(After("the faults of the database end; after 40 s").OwnerOf("database"));
    }

    [Fact]
    public void Waiting_does_not_mend_a_mistyped_setting()
    {
        var problem = Assert.Single(After("a setting is mistyped on host3; after 20 s").Problems);

        Assert.StartsWith("Fix", problem.Remedy.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rebuild_is_the_remedy_until_one_is_under_way()
    {
        var held = Assert.Single(After("somebody promotes the database on host3; after 10 s").Problems);
        _ = _player.Cluster["host3"].Copy!.Core.Repairs.Rebuild(["hold", "1"], _ => true);

        Assert.Contains("agent rebuild", held.Remedy.Message, StringComparison.Ordinal);
        Assert.StartsWith("Wait", Assert.Single(After("after 2 s").Problems).Remedy.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("standby host3; after 5 s; the database of host3 needs 8 s to start; online host3")]
    [InlineData("the database of host3 needs 100 s to start; the database crashes on host3")]
    public void A_copy_that_does_not_run_is_a_problem_but_its_score_is_not(string story)
    {
        Assert.Equal("The clone servers is not running on host3.", Warnings(After(story + "; after 10 s")));
    }

    [Theory]
    [InlineData("power off host1, host2, host3; a new database is created on host1, host2, host3; power on host1, host2, host3")]
    [InlineData("somebody promotes the database on host3; after 10 s; standby host2; after 5 s; standby host1; after 2 s")]
    public void Without_a_primary_no_remedy_is_a_rebuild(string story)
    {
        After(story);

        var problems = Enumerable.Range(0, 20).SelectMany(_ => After("after 1 s").Problems).ToList();

        Assert.Contains(problems, problem => problem.Code == NodeWarning.CopyNeedsRebuild);
        Assert.All(problems, problem => Assert.DoesNotContain("agent rebuild", problem.Remedy.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void Standbys_that_a_promotion_would_end_are_not_offered_for_acceptance()
    {
        var view = After("a limit is too low on host2, host3; after 5 s; power off host1; after 30 s");

        Assert.Contains("cannot take over", Warnings(view), StringComparison.Ordinal);
        Assert.All(view.Problems, problem => Assert.DoesNotContain("accept-copy", problem.Remedy.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("after 1 s", "")]
    [InlineData("a limit is too low on host3", "host1 cannot-commit, host2 cannot-commit")]
    [InlineData("the database of host3 cannot replicate", "host1 cannot-commit, host2 cannot-commit")]
    [InlineData("standby host3", "host1 cannot-commit, host2 cannot-commit")]
    [InlineData("a limit is too low on host2, host3", "host1 condition")]
    [InlineData("a setting is mistyped on host1, host2, host3", "host1 condition")]
    [InlineData("standby host3; after 5 s; no connection is free on host1", "host1 cannot-commit, host2 cannot-commit")]
    [InlineData("standby host3; a limit is too low on host2", "host1 condition, host2 cannot-commit")]
    public void The_readiness_says_what_the_next_failure_would_do_to_commits(string fault, string expected)
    {
        var status = After(fault + "; after 20 s").Status;

        var risks = ReadinessCheck.Of(status, status.Topology).Risks.Where(risk => risk.Failure == ReadinessRisk.Node);

        Assert.Equal(expected, string.Join(", ", risks.Select(risk => $"{risk.Name} {risk.Reason}")));
    }

    [Fact]
    public void In_service_ends_when_the_copy_replicates()
    {
        var plan = new InServicePlanner(After("standby host3; after 5 s; the database of host3 needs 8 s to start"), "host3").Plan();

        Assert.Equal("db on host3 is not replicating yet", plan.WaitsFor(After("online host3; after 3 s").Status)?.ToString());
        Assert.Null(plan.WaitsFor(After("after 30 s").Status));
    }

    [Fact]
    public void In_service_fails_for_a_copy_that_cannot_follow()
    {
        var before = After("somebody promotes the database on host3; after 10 s; standby host3; after 5 s");

        var failure = new InServicePlanner(before, "host3").Plan().Failure(After("online host3; after 5 s").Status);

        Assert.Contains("needs a rebuild", failure?.ToString(), StringComparison.Ordinal);
    }

    private static string Warnings(ClusterView view) =>
        string.Join('\n', view.Problems.Where(problem => problem.Severity > ProblemSeverity.Info).Select(problem => problem.Message));

    private ClusterView After(string story)
    {
        foreach (var action in story.Split("; "))
            _player.Do(action);
        var status = new SimulatedPortal(_player.Cluster).Look().Status;
        return ClusterView.Of(ClusterView.Judged(status with { Nodes = [.. status.Nodes.Select(WithCopy)] }, null));
    }

    private NodeStatus WithCopy(NodeStatus node)
    {
        if (node.Report is not { } report)
            return node;
        var copy = _player.Cluster[node.Name].Copy!.Core.Status;
        return node with
        {
            Report = report with { Copies = copy.Report is { } runs ? [runs] : null, Warnings = [.. report.Warnings, .. copy.Warnings] },
        };
    }
}
