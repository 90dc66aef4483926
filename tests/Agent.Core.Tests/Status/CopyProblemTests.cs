using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Agent.Simulation.Scenarios;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Core.Tests.Status;

/// <summary>What the status and a plan say about a database's copies.</summary>
public sealed class CopyProblemTests
{
    private static readonly CopyReport Primary = new("db", Primary: true, 1001) { NeededStandbys = 1 };
    private static readonly CopyReport Replicating = new("db", Primary: false, 1000) { Replicating = true };
    private static readonly CopyReport Behind = Replicating with { Score = -1000, Replicating = false };

    [Fact]
    public void A_primary_that_cannot_commit_serves_nobody_and_each_copy_has_its_state_and_remedy()
    {
        var view = View((Primary, "cannot-commit db: no write"), (Behind, "copy-behind db: slow"), (null, "copy-needs-rebuild db: old"));

        Assert.Equal(["db on host1: primary, score 1001", "db on host2: secondary, score -1000, behind", "db on host3: needs rebuild"],
            CopyWords.Copies(view));
        var outage = Assert.Single(view.Problems, problem => problem.Severity == ProblemSeverity.Critical);
        Assert.Equal((NodeWarning.CannotCommit, 2), (outage.Code, outage.Causes.Count));
        Assert.Equal(ServedState.NotServed, Assert.Single(view.Clients).State);
        Assert.Contains("\"clusterportal-agent rebuild db\"",
            view.Problems.Single(problem => problem.Code == NodeWarning.CopyNeedsRebuild).Remedy.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 1, true)]
    [InlineData(true, null, false)]
    [InlineData(null, 1, false)]
    public void A_primary_that_alone_is_known_to_be_asynchronous_is_a_warning(bool? isAsynchronous, int? othersNeed, bool warns)
    {
        var primary = Primary with { NeededStandbys = null, Asynchronous = isAsynchronous };
        var view = View((primary, null), (Replicating with { NeededStandbys = othersNeed }, null), (Replicating, null));

        Assert.Equal(warns, view.Verdict.Data.GetValueOrDefault("reason") == ProblemCode.NotSynchronous);
    }

    [Fact]
    public void A_primary_that_refuses_to_become_synchronous_is_not_healthy()
    {
        var primary = Primary with { NeededStandbys = null, Asynchronous = true, CommitAlone = false };
        var view = View((primary, null), (Replicating, null), (Replicating, null));

        Assert.Equal(ProblemCode.NotSynchronous, view.Verdict.Data.GetValueOrDefault("reason"));
        Assert.Contains("resources/db/commitAlone=false", RemedyOf(view, ProblemCode.NotSynchronous), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(null, true)]
    public void Without_its_standbys_a_primary_stops_committing_unless_the_default_lets_it_go_on(bool? commitAlone, bool stops)
    {
        var view = View((Primary with { CommitAlone = commitAlone }, null), (Replicating, null), (Behind, null));

        Assert.Equal(stops, Commits.WouldStop(view, "db", node => node != "host2") is not null);
    }

    [Theory]
    [InlineData(true, null, false)]
    [InlineData(false, null, true)]
    [InlineData(true, "cannot-commit db: read-only", true)]
    public void Commits_return_only_with_enough_standbys_and_no_refusal(bool replicates, string? warning, bool hasObstacle)
    {
        var view = View((Primary, warning), (replicates ? Replicating : Behind, null), (Behind, null));

        Assert.Equal(hasObstacle, Commits.Obstacle(view) is not null);
    }

    [Fact]
    public void Acknowledged_rows_on_two_copies_are_critical()
    {
        var successor = "host1";
        Sentence reason = $"it may have acknowledged rows that {successor} lacks, and {successor} may have others";
        var clone = "db";
        var warning = NodeWarning.Of(NodeWarning.CopyNeedsRebuild, $"{clone}: {reason}");
        var view = View((Primary, null), (Replicating, null), (null, warning));

        var problem = Assert.Single(view.Problems, one => one.Code == NodeWarning.CopyNeedsRebuild);
        Assert.Equal(ProblemSeverity.Critical, problem.Severity);
        Assert.Contains("copy the missing rows", problem.Remedy.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_lone_primary_is_a_warning_that_follows_from_its_standbys()
    {
        var view = View((Primary with { NeededStandbys = null, Alone = true }, null), (Behind, "copy-behind db: slow"), (Behind, null));

        var lone = Assert.Single(view.Problems, problem => problem.Code == ProblemCode.LastCopy);
        Assert.Equal("Only host1 has the current data of db, so no other copy can take over.", lone.Message);
        Assert.Equal((ProblemSeverity.Warning, 1), (lone.Severity, lone.Causes.Count));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_primary_with_one_standby_is_told_what_the_next_failure_would_do(bool thirdReplicates, bool isTold)
    {
        var view = View((Primary, null), (Replicating, null), (thirdReplicates ? Replicating : Behind, null));

        var told = view.Problems.Where(problem => problem is { Code: ProblemCode.LastCopy, Severity: ProblemSeverity.Info });
        Assert.Equal(isTold ? ["db commits nothing after the loss of any one of host1, host2."] : [], told.Select(one => one.Message));
    }

    [Theory]
    [InlineData("host1", false, true)]
    [InlineData("host2", false, true)]
    [InlineData("host3", false, false)]
    [InlineData("host1", true, false)]
    [InlineData("host2", true, false)]
    public void A_plan_that_leaves_no_replicating_standby_says_that_writes_stop(string leaving, bool thirdReplicates, bool stops)
    {
        var status = View((Primary, null), (Replicating, null), (thirdReplicates ? Replicating : Behind, null)).Status;

        var forecast = new Forecast(status, new(status.Topology, status.Topology), new(OperationKind.Standby, leaving), new());

        Assert.Equal(stops ? ["db-primary"] : [],
            forecast.Predict().Outlook.Impacts.Where(impact => impact.Effect == ImpactEffect.Stop).Select(impact => impact.Subject));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_rebuilt_copy_without_a_score_needs_only_time(bool runs)
    {
        var view =
            WithThird(runs ? Replicating with { Score = -1000 } : null, r => r with { Conditions = [Unfit("store", "db-primary")] });

        Assert.StartsWith("Wait", RemedyOf(view, ProblemCode.ConditionFailed), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "Fix the failing condition on host3.")]
    [InlineData(false, "Fix the cause on host3, then clear the fail count")]
    public void A_failure_that_ends_with_its_full_disk_needs_no_cleanup(bool isFull, string remedy)
    {
        var view = WithThird(copy: null, report => report with
        {
            Conditions = [isFull ? Unfit("servers", "db") : Unfit("store", "db-primary")],
            Groups = [.. report.Groups.Select(group =>
                group.Group == "servers" ? group with { State = GroupState.Failed, FailCount = 3, FailedResource = "db" } : group)],
        });

        var problem = Assert.Single(view.Problems, one => one.Code is ProblemCode.GroupFailed or ProblemCode.ConditionFailed);
        Assert.StartsWith(remedy, problem.Remedy.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_primary_to_copy_from_the_remedy_is_to_choose_one()
    {
        var view = View((null, "no-current-copy db: none runs"), (null, "copy-needs-rebuild db: no data"), (null, null));

        Assert.Contains("accept-copy db", RemedyOf(view, NodeWarning.CopyNeedsRebuild), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "db is starting")]
    [InlineData(1000, "db has no promotion score")]
    public void A_copy_that_awaits_its_first_score_is_said_to_start(int? score, string words)
    {
        var clone = "db";
        var detail = Sentence.Text($"{clone} has no promotion score: it is stopped here, or its data is not up to date");
        var copy = Replicating with { Score = score };

        var view = WithThird(copy, report => report with { Conditions = [Unfit("store", "db-primary") with { Detail = detail }] });

        Assert.Contains($"fails on host3: {words}", Assert.Single(view.Problems).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a typing error", 1)]
    [InlineData("another cause", 4)]
    public void An_impaired_copy_hides_the_warnings_that_follow_from_it(string ofRole, int warnings)
    {
        var status = View((Primary, null), (Replicating, null), (Replicating, null)).Status;
        var copy = new ResourceReport { Group = "servers", Resource = "db", Impaired = true, Detail = "a typing error" };
        var role = copy with { Group = "store", Resource = "db-primary", Detail = ofRole };

        var nodes = status.Nodes.Select(node => node with { Report = Impair(node.Report!) });
        var view = ClusterView.Of(ClusterView.Judged(status with { Nodes = [.. nodes] }, null));

        Assert.Equal(warnings, view.Problems.Count);
        Assert.Contains(view.Problems, problem => problem.Message.EndsWith("may not serve: a typing error", StringComparison.Ordinal));

        NodeReport Impair(NodeReport report) => report with
        {
            Resources = report.Runs("store") ? [copy, role] : [copy],
            Conditions = report.Runs("store") ? [] : [Unfit("store", "db-primary") with { Detail = ofRole }],
            Placement = [.. report.Placement.Select(plan =>
                plan.Group == "store" ? plan with { Candidates = [.. plan.Candidates.Select(RuleOutStandby)] } : plan)],
        };

        static CandidateReport RuleOutStandby(CandidateReport one) =>
            one.Verdict == "chosen" ? one : one with { Verdict = "ruled-out", Reason = ExclusionReason.Host, Condition = "db-primary" };
    }

    private static string RemedyOf(ClusterView view, string code) => view.Problems.Single(problem => problem.Code == code).Remedy.Message;

    private static ConditionReport Unfit(string group, string name) =>
        new() { Group = group, Name = name, Kind = ConditionReport.HostKind, State = ConditionState.Failing, RulesOut = true };

    private static ClusterView WithThird(CopyReport? copy, Func<NodeReport, NodeReport> change)
    {
        var status = View((Primary, null), (Replicating, null), (copy, null)).Status;
        var third = status.Nodes[2] with { Report = change(status.Nodes[2].Report!) };
        return ClusterView.Of(ClusterView.Judged(status with { Nodes = [.. status.Nodes.Take(2), third] }, null));
    }

    private static ClusterView View(params (CopyReport? Copy, string? Warning)[] nodes)
    {
        var player = new Player("""
            A database.
            3 nodes
            fence device for host1, host2, host3
            group servers of coordinated db
            group store of primary db-primary, 192.168.2.254
            store runs with servers
            start
            after 3 s
            """);
        foreach (var action in player.Actions)
            player.Do(action);
        var status = new SimulatedPortal(player.Cluster).Look().Status;
        var reporting = status.Nodes.Zip(nodes, (node, own) => node with
        {
            Report = node.Report! with { Copies = own.Copy is null ? null : [own.Copy], Warnings = own.Warning is { } one ? [one] : [] },
        });
        return ClusterView.Of(ClusterView.Judged(status with { Nodes = [.. reporting] }, null));
    }
}
