using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Planning;

public sealed class ForecastTests
{
    private static readonly SystemdResource App = new() { Name = "app", Unit = "app" };
    private static readonly ClusterTopology Sample = Samples.Topology("c");
    private static readonly Group Web = Sample.Groups[0] with { Resources = [.. Sample.Groups[0].Resources, App] };
    private static readonly ClusterTopology Topology = Sample with { Groups = [Web] };
    private static readonly OperationRequest Standby = new(OperationKind.Standby, "lb1");

    [Fact]
    public void Downtime_is_unknown_until_a_start_and_a_stop_have_been_timed()
    {
        var untimed = Pictures.Healthy(Topology, "lb1");
        var timed = untimed.With("lb1", report => report with { ResourceTimes = [new("app", "vip", StartMs: 3_000, StopMs: 1_000)] });

        Assert.Equal([null, null, null], Impacts(untimed, Topology, Standby).Select(impact => impact.DowntimeMs));
        Assert.Equal(
            [
                "VIP 192.0.2.100 moves from lb1 to lb2, with about 1 s of downtime.",
                "Resource app moves from lb1 to lb2, with about 4 s of downtime.",
                "Virtual service http moves from lb1 to lb2, with about 1 s of downtime.",
            ],
            Impacts(timed, Topology, Standby).Select(impact => impact.Message));
    }

    [Fact]
    public void The_standby_of_the_last_node_stops_everything()
    {
        var status = Pictures.Healthy(Topology, "lb1").With("lb2", r => r with { Membership = r.Membership with { Standby = true } });

        Assert.Equal("192.0.2.100 stop, app stop, http stop", Effects(Impacts(status, Topology, Standby)));
    }

    [Fact]
    public void A_rename_is_a_restart_and_a_missing_program_a_stop()
    {
        var status = Pictures.Healthy(Topology, "lb1");
        var renamed = Topology with { Groups = [Web with { Resources = [.. Web.Resources.SkipLast(1), App with { Name = "web" }] }] };

        Assert.Equal("192.0.2.100 restart, app restart, http restart", Effects(Impacts(status, renamed, action: null)));
        Assert.Equal("192.0.2.100 move, app move, http move", Effects(Impacts(status, renamed, action: null, ("lb1", "web"))));
        Assert.Equal("192.0.2.100 stop, app stop, http stop", Effects(Impacts(status, renamed, null, ("lb1", "web"), ("lb2", "web"))));
    }

    [Fact]
    public void A_heartbeat_path_that_no_node_can_open_stops_everything()
    {
        var status = Pictures.Healthy(Topology, "lb1");
        var typo = Topology with { Paths = [new() { Name = "lan", Kind = PathKind.Broadcast, Interface = "eht0" }] };
        var spare = typo with { Paths = [.. typo.Paths, .. Topology.Paths.Select(path => path with { Name = "spare" })] };
        DraftFinding finding = new("/paths/0/interface", DraftFinding.InterfaceMissing, "no eht0", DraftEffect.Fails);
        List<NodeReply> replies = [.. Topology.Nodes.Select(node => new NodeReply(node.Name, new([], [], []), [finding], Trouble: null))];

        Assert.Empty(new DraftFindings(spare, replies).Isolated());
        Assert.Equal("192.0.2.100 stop, app stop, http stop",
            Effects(Predict(status, typo, new() { Isolated = [.. new DraftFindings(typo, replies).Isolated()] }).Impacts));
    }

    [Fact]
    public void A_failback_is_announced_however_long_it_is_delayed()
    {
        var delayed = Topology with { Failback = new() { Mode = FailbackMode.After, AfterMs = 3_600_000 } };
        var preferred = delayed with { Groups = [Web with { Preferences = [new("lb2", 100)] }] };

        var (predicted, outlook) = new Forecast(Pictures.Healthy(delayed, "lb1"), new(delayed, preferred), null, new()).Predict();
        Assert.Equal("192.0.2.100 move, app move, http move", Effects(outlook.Impacts));
        Assert.Contains("A failback is listed even if it happens only after its delay.", predicted.Notes);
        Assert.Empty(Impacts(Pictures.Healthy(delayed, "lb2"), delayed with { Groups = [Web with { MigrationThreshold = 7 }] }, null));
    }

    [Fact]
    public void The_end_of_a_deferred_edit_names_what_the_edit_removed()
    {
        var waiting = Sample with { Groups = [Sample.Groups[0] with { Unmanaged = true }] };
        DeferredEdit edit = new(Sample.Groups[0].Resources.Count, [new("app", null), new("second", "192.0.2.101")]);
        var status = Pictures.Healthy(waiting, "lb1").With("lb1", r => r with { Groups = [r.Groups[0] with { DeferredEdit = edit }] });

        Assert.Equal("app stop, 192.0.2.101 stop", Effects(Impacts(status, Sample, action: null)));
    }

    [Theory]
    [InlineData("0.7.0", "unmanaged", null)]
    [InlineData("0.7.0", "appended", null)]
    [InlineData("0.7.0", "inserted", "restarts all of vip for this change")]
    [InlineData("0.8.0", "inserted", null)]
    [InlineData("0.7.0", "condition", "have not run yet: haproxy")]
    public void What_a_prediction_cannot_show_is_a_caveat(string version, string edit, string? expected)
    {
        var before = Topology with { Groups = [Web with { Unmanaged = edit == "unmanaged" ? true : null }] };
        var status = Pictures.Healthy(before, "lb1").With("lb1", report => report with { AgentVersion = version });
        var group = edit switch
        {
            "unmanaged" => before.Groups[0] with { Resources = [.. Web.Resources.SkipLast(1), App with { Unit = "other" }] },
            "appended" => Web with { Resources = [.. Web.Resources, App with { Name = "more", Unit = "more" }] },
            "inserted" => Web with { Resources = [new IpResource { Name = "first", Address = "192.0.2.199" }, .. Web.Resources] },
            _ => Web with { Conditions = [new ProcessCondition { Name = "haproxy", Process = "haproxy" }] },
        };

        var (impacts, caveats) = Predict(status, before with { Groups = [group] }, DraftReview.None);
        Assert.Empty(impacts);
        Assert.Equal(expected is null ? 0 : 1, caveats.Count);
        Assert.All(caveats, caveat => Assert.Contains(expected!, caveat, StringComparison.Ordinal));
    }

    [Fact]
    public void A_risk_stands_unless_it_reaches_more_groups()
    {
        var known = new ReadinessRisk(ReadinessRisk.Node, "lb1", ReadinessRisk.Outage, ["a", "b"], "one-node", "a and b stop", "");
        var now = ReadinessCheck.Of(Pictures.Healthy(Topology, "lb1"), Topology) with { Risks = [known] };
        var after = now with { Risks = [known with { Affected = ["a"], Message = "a stops" }, known with { Affected = ["a", "c"] }] };

        Assert.Equal([true, null], Standing.Mark(after, now.Risks).Risks.Select(risk => risk.Standing));
    }

    [Fact]
    public void Readiness_counts_a_pin_that_overrides_a_weighted_condition()
    {
        var weighted = Sample.Groups[0] with
        {
            Conditions =
            [new ProcessCondition { Name = "haproxy", Process = "haproxy", Weight = -60 }]
        };
        var free = Pictures.Healthy(Sample with { Groups = [weighted] }, "lb1");
        var pinned = free.With("lb1", report => report with { Placement = [new() { Group = "vip", Target = "lb1", PinnedTo = "lb1" }] });

        Assert.DoesNotContain(ReadinessCheck.Of(free, free.Topology).Risks, risk => risk.Reason == "pinned");
        Assert.Contains(ReadinessCheck.Of(pinned, pinned.Topology).Risks, risk => risk is { Reason: "pinned", Name: "haproxy" });
        Assert.NotEqual(ReadinessInputs.Of(free, free.Topology), ReadinessInputs.Of(pinned, pinned.Topology));
    }

    private static IReadOnlyList<Impact> Impacts(
        ClusterStatus status, ClusterTopology draft, OperationRequest? action, params (string, string)[] lacking) =>
        Predict(status, draft, new() { Lacking = lacking }, action).Impacts;

    private static Outlook Predict(ClusterStatus status, ClusterTopology draft, DraftReview review, OperationRequest? action = null) =>
        new Forecast(status, new(status.Topology, draft), action, review).Predict().Outlook;

    private static string Effects(IEnumerable<Impact> impacts) => string.Join(", ", impacts.Select(i => $"{i.Subject} {i.Effect}"));
}
