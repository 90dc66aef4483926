using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests;

/// <summary>The verdict neither hides an outage nor invents one.</summary>
public sealed class TrueVerdictTests : Circuit
{
    [Theory]
    [InlineData("fencing")]
    [InlineData("watchdog")]
    [InlineData("maintenance")]
    [InlineData("copy")]
    [InlineData("dependency")]
    public void A_machine_that_runs_nowhere_is_an_outage_whatever_it_waits_for(string wait) =>
        Assert.Equal("bad degraded group-nowhere", Of(Samples.FailedOver().AsHypervisors().With("lvs-backup", r => r with { Groups = [] })
            .WithPlan(new PlacementReport { Group = "lvs", Target = "lvs-backup", WaitingFor = wait, WaitingOn = "lvs-master" })));

    [Fact]
    public void A_machine_on_two_nodes_is_a_split_brain() => Assert.Equal("bad degraded group-twice", Of(Samples.Healthy().AsHypervisors()
        .With("lvs-backup", r => r with { Groups = [new() { Group = "lvs", State = GroupState.Started }] })));

    [Theory]
    [InlineData("preferred", "ruled-out", "apart")]
    [InlineData("preferred", "ruled-out", "with")]
    [InlineData("sticky", "possible", "lower-score")] // failback is off
    public void A_group_that_runs_where_the_plan_wants_it_is_healthy(string reason, string verdict, string otherReason) =>
        Assert.Equal("good healthy", Of(OnBackup(reason, new("lvs-master", verdict, 100, otherReason))));

    [Fact]
    public void A_pin_and_a_standby_are_told_apart()
    {
        var pinned = OnBackup("move", new("lvs-master", "possible", 100, "lower-score"));
        var failsBack = pinned.Topology with { Failback = new() { Mode = FailbackMode.On } };
        Assert.Equal("warn on-standby move", Of(pinned with { Topology = failsBack }));
        Assert.Equal("warn on-standby standby", Of(OnBackup("preferred", new("lvs-master", "ruled-out", null, "standby"))
            .With("lvs-master", r => r with { Membership = r.Membership with { Standby = true } })));
    }

    [Fact]
    public void A_dead_preferred_director_is_a_lost_node() => Assert.Equal("warn node-lost", Of(Samples.FailedOver().Calm()));

    [Fact]
    public void A_backup_that_serves_does_not_hide_a_failed_real_server() => Assert.Equal("warn degraded server-down",
        Of(OnBackup("sticky", new("lvs-master", "possible", 100, "lower-score"))
            .With("lvs-backup", r => r with { Checks = Samples.Healthy().Nodes[0].Report!.Checks })));

    [Fact]
    public void A_director_without_cables_is_partitioned_whatever_fails_there()
    {
        var alone = Samples.Node("lvs-master", ["lvs-master"], owner: null);
        var status = Samples.FailedOver() with { Nodes = [alone, .. Samples.FailedOver().Nodes.Skip(1)] };
        Assert.Equal("warn split", Of(status.Calm()
            .With("lvs-master", r => r with { Groups = [new() { Group = "lvs", State = GroupState.Failed }] })));
    }

    [Fact]
    public void A_failure_that_the_group_survived_is_a_warning() => Assert.Equal("warn degraded group-failed",
        Of(OnBackup("preferred", new("lvs-master", "ruled-out", null, "failed"))
            .With("lvs-master", r => r with { Groups = [new() { Group = "lvs", State = GroupState.Failed, FailCount = 1 }] })));

    [Fact]
    public void An_owner_that_only_the_portal_cannot_reach_is_no_outage() =>
        Assert.Equal("warn degraded agent-away", Of(Edits.RunningOn("lvs-master").WithSilent("lvs-master")));

    [Fact]
    public void The_last_report_of_a_node_without_power_is_no_split_brain()
    {
        var deadtime = Samples.Topology().Timing.DeadtimeMs;
        var status = Samples.FailedOver().Calm()
            .WithAll(r => r with { Peers = [.. r.Peers.Select(p => p.Up ? p : p with { LastHeardMs = deadtime + 50 })] });
        ClusterStatus Reported(int msAgo) => status with
        {
            Nodes = [status.Nodes[0] with { Connected = true, ReportedAt = Samples.Now.AddMilliseconds(-msAgo) }, .. status.Nodes.Skip(1)],
        };
        Assert.Equal("warn node-lost", Of(Reported(msAgo: 2_500)));
        Assert.Equal("bad address-twice", Of(Reported(msAgo: 0))); // it lives, and holds the VIP
    }

    [Fact]
    public void A_service_without_a_weighted_server_or_a_row_is_dead()
    {
        var row = Samples.Healthy().Nodes[0].Report!.Table.Services[0];
        ClusterStatus With(params ServiceReport[] rows) =>
            Edits.RunningOn("lvs-master").With("lvs-master", r => r with { Table = r.Table with { Services = rows } });
        Assert.Equal("bad service-dead no-weight", Of(With(row with { Destinations = [.. row.Destinations.Where(d => d.Weight == 0)] })));
        Assert.Equal("bad service-dead not-in-table", Of(With()));
    }

    [Fact]
    public void A_service_on_a_firewall_mark_can_be_dead_too()
    {
        var status = Edits.RunningOn("lvs-master")
            .WithAll(r => r with { Checks = [new() { Service = "http", RealServer = "192.168.2.252:80", State = CheckState.Down }] });
        var marked = status.Topology.VirtualServices[0] with { Address = null, Fwmark = 7 };
        Assert.Equal("bad service-dead", Of(status with { Topology = status.Topology with { VirtualServices = [marked] } }));
    }

    [Fact]
    public void A_node_that_has_yielded_is_called_the_last_resort()
    {
        var mark = new ConditionReport
        { Group = "lvs", Name = "served", Kind = "served", State = ConditionState.Failing, RulesOut = true, Detail = "no answer" };
        var status = OnBackup("preferred", new("lvs-master", "ruled-out", null, "host") { Condition = "served" })
            .With("lvs-master", r => r with { Conditions = [mark] });
        Assert.Equal("warn degraded condition", Of(status));
        Assert.Contains("last resort", new TextBook<Strings>().Sentence(ClusterView.Of(status).Verdict), StringComparison.Ordinal);
        Assert.DoesNotContain(ClusterView.Of(status).Problems, problem => problem.Code == ProblemCode.NoStandby);
    }

    private static ClusterStatus OnBackup(string reason, CandidateReport master) => Edits.RunningOn("lvs-backup")
        .WithPlan([new() { Group = "lvs", Target = "lvs-backup", Candidates = [master, new("lvs-backup", "chosen", 0, reason)] }]);

    private static string Of(ClusterStatus status)
    {
        var verdict = ClusterJudge.Verdict(status, Samples.Now);
        Assert.DoesNotMatch(@"\?|Verdict_", new TextBook<Strings>().Sentence(verdict));
        return $"{verdict.Grade} {verdict.Word} {verdict.Data.GetValueOrDefault("reason")}".TrimEnd();
    }
}
