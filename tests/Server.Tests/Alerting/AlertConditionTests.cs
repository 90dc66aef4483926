using ClusterPortal.Server.Alerts;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Alerting;

public sealed class AlertConditionTests
{
    private static readonly ClusterStatus Healthy = Pictures.Healthy(Samples.Topology("web"), "lb1");
    private static readonly ClusterStatus Silent = Healthy with { Nodes = [.. Healthy.Nodes.Select(n => n with { Connected = false })] };

    [Fact]
    public void A_healthy_cluster_has_no_fault_even_if_the_portal_cannot_hear_the_owner()
    {
        Assert.Empty(Faults(Healthy));
        Assert.Empty(Faults(Healthy.WithNode("lb1", n => n with { Connected = false })));
    }

    [Theory]
    [InlineData(null, "group-down vip")]
    [InlineData("no-candidate", "group-down vip")]
    [InlineData("fencing", "group-blocked vip")]
    [InlineData("cleanup", "group-blocked vip")]
    public void A_group_that_runs_nowhere_is_down_or_waits_for_an_operator(string? waitingFor, string fault) => Assert.Equal([fault],
        Faults(Healthy.With("lb1", r => r with { Groups = [], Placement = [new() { Group = "vip", WaitingFor = waitingFor }] })));

    [Fact]
    public void Groups_that_a_predecessor_still_runs_are_not_down() =>
        Assert.Empty(Faults(Healthy.With("lb1", r => r with { Groups = [], CutOver = new() { Observing = true } })));

    [Fact]
    public void A_lone_survivor_without_quorum_reports_the_group_and_every_lost_node()
    {
        var alone = Silent.WithNode("lb2", n => n with { Connected = true })
            .With("lb2", r => r with { Membership = new() { Partition = ["lb2"] } });
        Assert.Equal(["group-down vip", "node-lost lb1", "node-lost web1", "node-lost web2"], Faults(alone));
    }

    [Theory]
    [InlineData("condition", true)]
    [InlineData("standby", true)]
    [InlineData("not-preferred", false)]
    public void A_group_loses_its_standby_only_if_it_had_one(string reason, bool lost)
    {
        PlacementReport plan =
            new() { Group = "vip", Candidates = [new("lb1", "chosen", 1, "preferred"), new("lb2", "ruled-out", null, reason)] };
        Assert.Equal(lost ? ["no-standby vip"] : [], Faults(Healthy.With("lb1", r => r with { Placement = [plan] })));
    }

    [Fact]
    public void A_dead_path_to_a_live_peer_is_lost_redundancy() => Assert.Equal(["path-down lan"], Faults(Healthy.With("lb1",
        r => r with { Peers = [new() { Node = "lb2", Up = true, Paths = [new() { Path = "lan", State = PathState.Down }] }] })));

    [Fact]
    public void Silence_counts_from_the_portals_own_start_and_anew_after_each_report()
    {
        var (timers, muchLater) = (new AlertTimers(silenceSeconds: 45, holdSeconds: 15), Pictures.Now.AddDays(1));
        Assert.All(Enumerable.Range(0, 45), _ => Assert.Empty(timers.Look(Silent, muchLater)));
        Assert.Empty(timers.Look(Healthy, Pictures.Now));
        Assert.All(Enumerable.Range(0, 45), _ => Assert.Empty(timers.Look(Silent, muchLater)));

        Assert.Equal("cluster-silent", Assert.Single(timers.Look(Silent, muchLater)).Alert.Kind);
    }

    [Fact]
    public void An_alert_is_resolved_by_good_reports_and_not_by_their_absence()
    {
        var timers = new AlertTimers(silenceSeconds: 45, holdSeconds: 15);
        var open = new ClusterAlerts([new("group-down", "vip", Pictures.Now, new Dictionary<string, string>())], []);
        Assert.All(Enumerable.Range(0, 30), _ => Assert.Empty(timers.Look(Silent with { Alerts = open }, Pictures.Now)));
        Assert.All(Enumerable.Range(0, 5), _ => Assert.Empty(timers.Look(Healthy with { Alerts = open }, Pictures.Now)));

        Assert.Equal((open.Open[0], false), Assert.Single(timers.Look(Healthy with { Alerts = open }, Pictures.Now)));
    }

    [Fact]
    public void What_another_node_said_in_the_previous_message_is_not_repeated_but_a_second_failure_is()
    {
        static ClusterEvent Dead(string node, int second) => new(second, "web", node, second, Pictures.Now.AddSeconds(second),
            EventKind.NodeDead, EventSeverity.Error, new Dictionary<string, string> { ["peer"] = "lb1" });
        var lines = new AlertLines(new Kinds());

        Assert.Empty(lines.Of([Dead("web1", 4)], [Dead("lb2", 0)]));
        Assert.Single(lines.Of([Dead("web1", 30), Dead("lb2", 31)], [Dead("lb2", 0)]));
    }

    private static List<string> Faults(ClusterStatus status) =>
        [.. AlertConditions.Of(status, Pictures.Now, 45).Faults.Select(f => $"{f.Kind} {f.Subject}")];

    private sealed class Kinds : IEventWording
    {
        public string English(ClusterEvent happened) => happened.Kind;
    }
}
