using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Tests.Failovers;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests.Alerting;

public sealed class FailoverNoticeTests
{
    private readonly List<ClusterEvent> _events = [];
    private readonly List<ClusterOperation> _operations = [];
    private readonly string[] _groups = [.. Enumerable.Range(0, 30).Select(n => $"g{n}")];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void All_groups_of_a_dead_node_are_one_notice_even_if_their_previous_start_is_forgotten(bool remembered)
    {
        if (remembered)
            Start(0, "lb1", OrderCause.FirstStart);
        Add(100_000, "lb2", EventKind.NodeDead, ("peer", "lb1"), ("sinceMs", "2000"));
        Leave("lb1", 98_000, 100_300);
        Start(100_200, "lb2", OrderCause.NodeLost);

        var notice = Assert.Single(Notices());
        Assert.Equal("Groups g0, g1, g2, g3, g4 and 25 more moved from lb1 to lb2.", notice.Summary);
        Assert.Equal(("warning", "node-dead", 2_300L), (notice.Severity, notice.Cause, notice.DowntimeMs));
        Assert.Empty(Notices(silenced: "lb1"));
        Assert.Single(Notices(silenced: "lb2"));
    }

    [Fact]
    public void A_planned_move_is_down_from_its_stop()
    {
        Start(0, "lb1", OrderCause.FirstStart);
        Add(100_000, "lb1", EventKind.StandbySet);
        Array.ForEach(_groups, group => Add(101_000, "lb1", EventKind.GroupStopping, ("group", group)));
        Leave("lb1", 101_000, 101_010);
        Start(101_050, "lb2", OrderCause.Standby);

        var notice = Assert.Single(Notices());
        Assert.Equal(("info", "standby", 150L), (notice.Severity, notice.Cause, notice.DowntimeMs));
        Assert.Equal((130, 150, DowntimeBounds.AtMost), (notice.DowntimeLowMs, notice.DowntimeHighMs, notice.DowntimeBound));
        Assert.Contains("Downtime: 130 ms to 150 ms", new Alert("web", Pictures.Now, [""]) { Notices = [notice] }.Text());
        Assert.Empty(Notices(silenced: "lb2"));
    }

    [Theory]
    [InlineData("lb1", "restart")]
    [InlineData("lb2", "failover")]
    public void A_condition_that_withdraws_a_group_is_named_also_if_no_node_takes_over(string next, string kind)
    {
        Start(0, "lb1", OrderCause.FirstStart);
        Add(100_000, "lb1", EventKind.ConditionFailed, ("group", string.Join(',', _groups)), ("condition", "haproxy"), ("detail", "dead"));
        Array.ForEach(_groups, group => Add(100_010, "lb1", EventKind.GroupStopping, ("group", group)));
        Start(103_000, next, OrderCause.Condition);

        var notice = Assert.Single(Notices());
        Assert.Equal((kind, "warning", "condition haproxy on lb1: dead"), (notice.Kind, notice.Severity, notice.Cause));
    }

    [Fact]
    public void A_failover_during_a_drill_names_the_drill()
    {
        Start(0, "lb1", OrderCause.FirstStart);
        Add(100_000, "lb2", EventKind.NodeDead, ("peer", "lb1"), ("sinceMs", "2000"));
        Start(100_200, "lb2", OrderCause.NodeLost);
        _operations.Add(new()
        {
            Id = Guid.Empty,
            Kind = OperationKind.Drill,
            Subject = "Friday",
            By = "admin",
            StartedAt = Pictures.Now.AddMilliseconds(98_200),
            State = OperationState.Running,
        });

        Assert.Equal("node-dead, during the drill \"Friday\"", Assert.Single(Notices()).Cause);
    }

    private void Start(int ms, string node, string cause)
    {
        foreach (var group in _groups)
        {
            Add(ms, node, EventKind.OrderGiven, ("group", group), ("target", node), ("reason", "start"), ("cause", cause));
            Add(ms + 1, node, EventKind.GroupStarting, ("group", group));
            Add(ms + 100, node, EventKind.GroupStarted, ("group", group));
            Add(ms + 100, node, EventKind.SignalChanged, PlayedFacts.Holds(node, group, true, (ms + 90) * 1_000L, (ms + 100) * 1_000L));
        }
    }

    private void Leave(string node, int fromMs, int toMs)
    {
        foreach (var group in _groups)
            Add(toMs, node, EventKind.SignalChanged, PlayedFacts.Holds(node, group, false, fromMs * 1_000L, toMs * 1_000L));
    }

    private void Add(int ms, string node, string kind, params (string, string)[] data) => _events.Add(
        new(_events.Count + 1, "web", node, ms * 1_000L, Pictures.Now.AddMilliseconds(ms), kind, EventSeverity.Info, data.ToDictionary()));

    private IEnumerable<Notice> Notices(string silenced = "web2")
    {
        var topology = Samples.Topology("web") with { Groups = [.. _groups.Select(name => new Shared.Topology.Group { Name = name })] };
        var alerts = ClusterAlerts.None with { Silences = [new(silenced, DateTimeOffset.MaxValue, "ada", "")] };
        var status = Pictures.Healthy(topology, "lb2") with { Alerts = alerts, Operations = _operations };
        var history = ClusterHistory.Empty(topology).With(_events, held: 1_000);
        var arrivals = history.Arrivals(_events.Where(e => e.Kind == EventKind.GroupStarted));
        return new FailoverNotices(new PlainWording()).Of(arrivals.Select(arrival => arrival.AsMove()),
            status, new Silencing(ClusterView.Of(status), Pictures.Now));
    }
}
