using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Model.Actions;
using ClusterPortal.Client.Model.Links;
using ClusterPortal.Client.Model.Prediction;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Client.Model.Timeline;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests;

public sealed class ModelTests
{
    private static Advice Advise(ClusterStatus status, OperationRequest request) => Adviser.Of(status, request, Samples.Now);

    [Fact]
    public void An_action_asks_the_more_the_more_it_can_hurt()
    {
        var status = Samples.Healthy();
        Assert.Equal(Grade.Told, Advise(status, new(OperationKind.Standby, Node: "lvs-master")).Grade);
        Assert.Equal(Grade.AtOnce, Advise(status, new(OperationKind.Standby, Node: "lvs-backup")).Grade);
        Assert.Equal(Grade.Typed, Advise(status, new(OperationKind.Fence, Target: "lvs-backup")).Grade);
        Assert.Equal(Grade.AtOnce, Advise(status, new(OperationKind.Cleanup, Group: "lvs")).Grade);
    }

    [Fact]
    public void A_consequence_is_told_in_figures_of_now()
    {
        var advice = Advise(Samples.Healthy(), new(OperationKind.Standby, Node: "lvs-master"));
        Assert.Equal((Samples.Vip, "1241"), (advice.Data["addresses"], advice.Data["connections"]));
    }

    [Fact]
    public void Draining_the_last_server_is_told()
    {
        var advice = Advise(Samples.Healthy(), new(OperationKind.Drain, Service: "http", RealServer: "192.168.2.252:80"));
        Assert.Equal((Grade.Told, "drain-last", "1204"), (advice.Grade, advice.Word, advice.Data["connections"]));
    }

    [Fact]
    public void What_was_done_is_undone_to_the_same_thing()
    {
        ClusterOperation Done(string kind, string subject) => new() { Id = Guid.Empty, Kind = kind, Subject = subject, By = "ada", StartedAt = Samples.Now };
        Assert.Equal(new OperationRequest(OperationKind.Online, Node: "web1"), Adviser.Undo(Done(OperationKind.Standby, "web1")));
        Assert.Equal(new OperationRequest(OperationKind.Undrain, Service: "http", RealServer: "10.0.0.1:80"), Adviser.Undo(Done(OperationKind.Drain, "http/10.0.0.1:80")));
        Assert.Null(Adviser.Undo(Done(OperationKind.Fence, "web1")));
    }

    [Fact]
    public void A_link_is_cut_both_ways_then_one_way_then_mended()
    {
        var scenario = new Scenario();
        scenario.ToggleLink("a", "b");
        Assert.True(scenario.IsCut("a", "b") && scenario.IsCut("b", "a"));
        scenario.ToggleLink("a", "b");
        Assert.True(scenario.IsCut("a", "b") && !scenario.IsCut("b", "a"));
        scenario.ToggleLink("a", "b");
        Assert.True(scenario.Empty);
    }

    [Fact]
    public void A_row_of_the_matrix_is_what_one_node_hears()
    {
        var matrix = LinkMatrix.Of(Samples.Split(), Samples.Now);
        var deaf = matrix.Rows.Single(r => r.Node == "web2");
        Assert.Equal(["down", "down", "down", "self"], deaf.Cells.Select(c => c.State));
        Assert.Equal(["self", "up", "up", "down"], matrix.Rows[0].Cells.Select(c => c.State));
        Assert.All(LinkMatrix.Of(Samples.Healthy(), Samples.Now.AddMinutes(1)).Rows.SelectMany(r => r.Cells).Where(c => c.State != "self"), c => Assert.Equal("unknown", c.State));
    }

    [Theory]
    [InlineData(500, 2000, 1555, 2055, 2)]
    [InlineData(100, 300, 221, 321, 1)]
    public void The_budget_says_what_a_timing_costs(int keepalive, int deadtime, double best, double worst, int losses)
    {
        var budget = FailoverBudget.Of(new Timing { KeepaliveMs = keepalive, DeadtimeMs = deadtime });
        Assert.Equal((best, worst, losses), (Math.Round(budget.BestMs), Math.Round(budget.WorstMs), budget.BearableLosses));
    }

    [Fact]
    public void Outages_of_a_server_are_told_from_its_checks()
    {
        ClusterEvent Check(int hours, string kind, string server = "a:80") =>
            Samples.Event(-hours, "n", kind, EventSeverity.Warning, ("service", "http"), ("server", server)) with { At = Samples.Now.AddHours(-hours) };
        var history = ServerHistory.Of([Check(30, EventKind.CheckFailed), Check(18, EventKind.CheckRecovered), Check(12, EventKind.CheckFailed, "b:80"), Check(6, EventKind.CheckFailed)], "http", "a:80", Samples.Now);
        Assert.Equal([(0, 0.25), (0.75, 1)], history.Outages);
        Assert.Equal(Samples.Now.AddHours(-6), history.LastAt);
    }

    [Fact]
    public void An_outage_that_two_directors_report_counts_once_and_never_begins_before_the_data()
    {
        static ClusterEvent Check(int hours, string node, string kind) =>
            Samples.Event(-hours, node, kind, EventSeverity.Warning, ("service", "http"), ("server", "a:80"))
                with
            { At = Samples.Now.AddHours(-hours) };
        ClusterEvent[] events =
        [
            Check(12, "lb1", EventKind.CheckFailed), Check(12, "lb2", EventKind.CheckFailed),
            Check(6, "lb1", EventKind.CheckRecovered), Check(6, "lb2", EventKind.CheckRecovered),
        ];
        Assert.Equal([(0.5, 0.75)], ServerHistory.Of(events, "http", "a:80", Samples.Now).Outages);
        TimeRange[] observed = [new(Samples.Now.AddHours(-18), Samples.Now)];
        Assert.Equal([(0.25, 0.75)], ServerHistory.Of(events[2..], "http", "a:80", Samples.Now, observed).Outages);
    }

    [Fact]
    public void A_weight_is_set_where_the_table_names_the_server()
    {
        var changed = TopologyPart.Server("http", "192.168.2.253:80").With(Samples.Topology(), "weight", 7)!;
        Assert.Equal([1, 7, 1], CanonicalJson.Read(changed).VirtualServices[0].RealServers.Select(s => s.Weight));
        Assert.Null(TopologyPart.Server("http", "192.168.2.9:80").With(Samples.Topology(), "weight", 7));
    }

    [Fact]
    public void Two_failovers_are_compared_phase_by_phase()
    {
        var slower = Samples.Story() with { ClientGapMs = 400, Phases = [.. Samples.Story().Phases.Take(2).Select(p => p with { TookMs = p.TookMs + 10 })] };
        var rows = PhaseComparison.Of(slower, Samples.Story());
        Assert.Equal(("detect", 10.0), (rows[0].Phase, Math.Round(rows[0].DifferenceMs!.Value, 3)));
        Assert.Null(rows.Single(r => r.Phase == "take-over").TookMs);
        Assert.Equal(88, rows[^1].DifferenceMs);
    }

    [Fact]
    public void A_group_says_who_runs_it_and_the_coordinator_says_why()
    {
        var row = Assert.Single(GroupRows.Of(Samples.FailedOver(), Samples.Now));
        Assert.Equal(("lvs-backup", GroupState.Started, "lvs-backup"), (row.Node, row.State, row.SaidBy));
        Assert.Equal(3, row.Plan!.Candidates.Count);
    }

    [Fact]
    public void What_an_older_revision_leaves_behind_is_drift()
    {
        var status = Samples.Healthy() with { Cluster = Samples.Healthy().Cluster with { Revision = 13 } };
        Assert.Equal(4, DriftRows.Of(status, Samples.Now).Count(r => r is { Kind: "revision", Detail: "12" }));
    }
}
