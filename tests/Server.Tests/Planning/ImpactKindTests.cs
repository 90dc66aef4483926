using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Planning;

/// <summary>What a plan announces besides stops, restarts and moves, and from which state.</summary>
public sealed class ImpactKindTests
{
    private static readonly SystemdResource App = new() { Name = "app", Unit = "app" };
    private static readonly ClusterTopology Sample = Samples.Topology("c");
    private static readonly Group Web = Sample.Groups[0] with { Resources = [.. Sample.Groups[0].Resources, App] };
    private static readonly ClusterTopology Topology = Sample with { Groups = [Web] };
    private static readonly ClusterTopology Edited =
        Sample with { Groups = [Web with { Resources = [App with { Unit = "other" }, .. Sample.Groups[0].Resources] }] };

    private static readonly OperationRequest Standby = new(OperationKind.Standby, "lb1");

    [Fact]
    public void Fencing_a_node_that_never_came_counts_as_a_stop_unless_it_is_asked_for_or_done()
    {
        var fenced = Topology with
        {
            Nodes = [.. Topology.Nodes, Topology.Nodes[1] with { Name = "lb4", Priority = 1 }],
            FenceDevices = [new() { Name = "pdu", Agent = "fence_apc", Nodes = ["lb1", "lb2", "lb4"] }],
        };
        var status = Pictures.Healthy(Topology, "lb1") with { Topology = fenced };
        var data = new Dictionary<string, string>(StringComparer.Ordinal) { ["target"] = "lb4" };
        var done = status with { RecentEvents = [new(1, "c", "lb1", 1, Pictures.Now, EventKind.NodeFenced, EventSeverity.Info, data)] };

        var outlook = Predict(status, fenced, Standby);
        Assert.Equal("lb4 fence, 192.0.2.100 move, app move, http move", Effects(outlook.Impacts));
        Assert.NotNull(new Consent(Allowance.Interruption).Refusal(outlook));
        Assert.Null(new Consent(Allowance.Interruption).Refusal(Predict(done, fenced, Standby)));
        Assert.Empty(Predict(status, fenced, new(OperationKind.Fence, Target: "lb4")).Impacts);
    }

    [Theory]
    [InlineData("lb2", "vip would stay stopped after a rollback")]
    [InlineData("lb4", "lb4 would be fenced in a rollback")]
    public void A_stop_says_what_its_rollback_needs_while_a_node_is_away(string fenceable, string expected)
    {
        var before = Topology with
        {
            Nodes = [.. Topology.Nodes, Topology.Nodes[1] with { Name = "lb4", Priority = 1 }],
            FenceDevices = [new() { Name = "pdu", Agent = "fence_apc", Nodes = ["lb1", fenceable] }],
        };
        var (whole, stopped) = (Pictures.Healthy(Topology, "lb1"), Web with { Disabled = true });

        var caveats = Predict(whole with { Topology = before }, before with { Groups = [stopped] }).Caveats;
        Assert.StartsWith(expected, Assert.Single(caveats), StringComparison.Ordinal);
        Assert.Empty(Predict(whole, Topology with { Groups = [stopped] }).Caveats);
    }

    [Fact]
    public void A_deferred_edit_says_that_it_waits_and_has_no_steps()
    {
        var (before, after) = (InMaintenance(Topology), InMaintenance(Edited));
        var status = Pictures.Healthy(before, "lb1");

        var (outcome, outlook) = new Forecast(status, new(before, after), action: null, new()).Play();
        var planner = new ChangePlanner(status, before, after, outcome, outcome.Answer.Groups);
        Assert.Equal(("", "vip defer"), (Effects(outlook.Impacts), Effects(outlook.Latent)));
        Assert.Empty(planner.Restarts());
        Assert.Empty(planner.Nodes(new()).SelectMany(node => node.Steps));

        static ClusterTopology InMaintenance(ClusterTopology topology) =>
            topology with { Nodes = [topology.Nodes[0] with { Maintenance = true }, .. topology.Nodes.Skip(1)] };
    }

    [Fact]
    public void A_lost_failover_needs_a_yes_but_no_allowance()
    {
        var status = Pictures.Healthy(Sample, "lb1");
        var alone = Predict(status, Sample with { Groups = [Sample.Groups[0] with { Preferences = [new("lb1", 1)] }] });
        var heavy = Predict(status, Sample with { Nodes = [Sample.Nodes[0] with { Votes = 3 }, .. Sample.Nodes.Skip(1)] });

        Assert.Equal("Group vip loses its failover: no node but lb1 may run it.", Assert.Single(alone.Latent).Message);
        Assert.Equal("Group vip loses its failover: the others have no quorum without lb1.", Assert.Single(heavy.Latent).Message);
        Assert.Null(new Consent(Allowance.None).Refusal(alone));
        Assert.NotNull(new Consent(Accept: TopologyPlan.NoImpact).Refusal(alone));
    }

    [Theory]
    [InlineData(0, 0, "")]
    [InlineData(3, null, "")]
    [InlineData(3, 0, "http reset")]
    public void The_removal_of_a_server_resets_its_connections_only_without_a_drain(uint open, int? drain, string expected)
    {
        var http = Sample.VirtualServices[0];
        var report = Pictures.Report(Sample, "lb1", "lb1").Serving().Directing(http);
        var row = report.Table.Services[0];
        row = row with { Destinations = [.. row.Destinations.Select(d => d with { ActiveConnections = open })] };
        var status = Pictures.Healthy(Sample, "lb1").With("lb1", _ => report with { Table = report.Table with { Services = [row] } });

        var fewer = Sample with { VirtualServices = [http with { RealServers = [http.RealServers[0]], DrainSeconds = drain }] };
        Assert.Equal(expected, Effects(Predict(status, fewer).Impacts));
        Assert.Null(new Consent().Refusal(Predict(status, fewer)));
        Assert.Equal(expected.Length == 0, new Consent(Allowance.None).Refusal(Predict(status, fewer)) is null);
        var notes = Drains.Notes(new TableChange(ClusterView.Of(status), Sample, fewer).Hurt(_ => null), fewer);
        Assert.Equal(drain is null, notes.Any(note => note.Contains("is drained for up to 300 s", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_repaired_address_brings_the_groups_back()
    {
        var status = Sample.Nodes.Aggregate(Pictures.Healthy(Sample, "lb2"), (cut, node) => cut.With(node.Name, report =>
            report with { Peers = [.. report.Peers.Select(peer => peer with { Up = node.Name != "lb1" && peer.Node != "lb1" })] }));
        var repaired = Sample with { Nodes = [Sample.Nodes[0] with { Addresses = [new("lan", "192.0.2.13")] }, .. Sample.Nodes.Skip(1)] };

        Assert.Equal("192.0.2.100 move, http move", Effects(Predict(status, repaired).Impacts));
    }

    [Fact]
    public void A_renamed_owner_loses_its_groups_before_its_new_name_joins()
    {
        var renamed = Sample with
        {
            Nodes = [Sample.Nodes[0] with { Name = "lb9" }, .. Sample.Nodes.Skip(1)],
            Groups = [Sample.Groups[0] with { Preferences = [new("lb9", 100), new("lb2", 50)] }],
        };

        var impacts = Predict(Pictures.Healthy(Sample, "lb1"), renamed).Impacts;
        Assert.Matches("moves from lb1 to lb2, .* It moves on to lb9", impacts[0].Message);
    }

    [Fact]
    public void After_an_unfinished_rollout_a_change_is_planned_from_what_the_owner_runs()
    {
        var status = Pictures.Healthy(Edited, "lb1").With("lb2", report => report with { RevisionNumber = 2 });
        Dictionary<long, ClusterTopology> revisions = new() { [1] = Topology, [2] = Edited };
        var described = Edited with { Description = "shop" };

        var unfinished = new Situation(status, Edited, revisions, node => node == "lb2" ? 2 : 1);
        var impacts = unfinished.OfChange(described, new()).Predict().Outlook.Impacts;
        Assert.Equal("192.0.2.100 restart, app restart, http restart", Effects(impacts));
        // A revision that is on its way has been announced to its own author.
        Assert.Empty(new Situation(status, Edited, revisions, _ => 2).OfChange(described, new()).WithoutPrediction()!.Impacts);
    }

    [Fact]
    public void Consent_covers_less_than_was_shown_and_nothing_worse()
    {
        Impact move = new(ImpactKind.Vip, "a", ImpactEffect.Move, "a moves") { To = "lb2", DowntimeMs = 1_000 };
        var stop = move with { Effect = ImpactEffect.Stop, To = null, DowntimeMs = null };
        List<Impact> many = [.. Enumerable.Range(0, 5_000).Select(i => move with { Subject = $"{i}" })];

        Assert.True(Covers([move, move with { Subject = "b" }], [move with { DowntimeMs = 1_400 }]));
        Assert.True(Covers([stop], [move]));
        Assert.True(Covers(many, many));
        Assert.False(Covers([move], [stop]));
        Assert.False(Covers([move], [move with { To = "lb3" }]));
        Assert.False(Covers([move], [move with { DowntimeMs = 60_000 }]));
        Assert.False(Covers(many, [.. many, stop]));
        Assert.NotNull(new Consent(Accept: Consent.To(Outlook.Harmless)).Refusal(new([], ["a caveat"])));
        Assert.InRange(Consent.To(new(many, [])).Length, 1, 4_000);

        static bool Covers(List<Impact> shown, List<Impact> now) =>
            new Consent(Accept: Consent.To(new(shown, []))).Refusal(new(now, [])) is null;
    }

    [Fact]
    public void A_known_start_is_the_least_downtime() => Assert.Contains(
        Predict(Pictures.Healthy(Topology, "lb1").With("lb1", r => r with { ResourceTimes = [new("app", "vip", 3_000, null)] }),
            Topology, Standby).Impacts,
        impact => impact.Message.StartsWith("Resource app moves from lb1 to lb2, with at least 3 s", StringComparison.Ordinal));

    [Fact]
    public void An_untried_target_of_the_ping_quorum_is_a_caveat()
    {
        var pair = Sample with
        {
            Nodes = [.. Sample.Nodes.Take(2)],
            Quorum = new() { Policy = QuorumPolicy.Ping, PingGroup = "gateway", AcceptSplitRisk = true },
            PingGroups = [new() { Name = "gateway", Addresses = ["192.0.2.1"] }],
        };
        var typo = pair with { PingGroups = [new() { Name = "gateway", Addresses = ["192.0.3.1"] }] };

        Assert.Contains("every group stops", Assert.Single(Predict(Pictures.Healthy(pair, "lb1"), typo).Caveats), StringComparison.Ordinal);
    }

    private static Outlook Predict(ClusterStatus status, ClusterTopology draft, OperationRequest? action = null)
    {
        var forecast = new Forecast(status, new(status.Topology, draft), action, new());
        return forecast.WithoutPrediction() ?? forecast.Predict().Outlook;
    }

    private static string Effects(IEnumerable<Impact> impacts) => string.Join(", ", impacts.Select(i => $"{i.Subject} {i.Effect}"));
}
