using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Trials;

public sealed class HarmTests
{
    private static readonly ClusterStatus Before = Pictures.Healthy(Samples.Topology("c"), "lb1")
        .With("lb1", r => r with { Checks = [new CheckReport { Service = "http", RealServer = "192.0.2.21:80", State = CheckState.Up }] });

    private static readonly StagedBaseline Baseline =
        StagedBaseline.Of(Before, Before.Topology, Before.Topology, revision: 2) with { StartedAt = Pictures.Now.AddSeconds(-10) };

    [Fact]
    public void Nothing_lost_is_no_harm() => Assert.Null(HarmIn(Before));

    [Theory]
    [InlineData("lb2 disconnected from the portal", "portal")]
    [InlineData("lb2 disconnected from the portal", "silent")]
    [InlineData("heartbeats from lb1, web1 no longer reach lb2", "peers")]
    [InlineData("lb2 has lost quorum", "quorum")]
    [InlineData("vip is not running on any node", "group")]
    [InlineData("no real server of http answers", "service")]
    [InlineData("no real server of http passes its check (192.0.2.22:80: HTTP 404)", "check")]
    [InlineData("lb2 rejected the revision: bad hash", "refused")]
    public void What_was_well_and_is_not_is_harm(string expected, string what) => Assert.Equal(expected, HarmIn(what switch
    {
        "portal" => Before.WithNode("lb2", n => n with { Connected = false }),
        "silent" => Before.WithNode("lb2", n => n with { ReportedAt = Pictures.Now.AddSeconds(-6) }),
        "peers" => Before.With("lb2", r => r with { Peers = [.. r.Peers.Where(p => p.Node == "web2")] }),
        "quorum" => Before.With("lb2", r => r with { Membership = r.Membership with { Quorate = false } }),
        "group" => Before.With("lb1", r => r with { Groups = [new GroupReport { Group = "vip", State = GroupState.Failed }] }),
        "check" => Before.With("lb2", r => r with { Checks = [Down("192.0.2.21:80"), Down("192.0.2.22:80") with { Detail = "HTTP 404" }] }),
        "service" => Before.With("lb2", r => r with { Checks = [Down("192.0.2.21:80"), Down("192.0.2.22:80")] }),
        _ => Before with { RecentEvents = [new(1, "c", "lb2", 1, Pictures.Now, EventKind.RevisionRefused, EventSeverity.Error, new Dictionary<string, string> { ["revision"] = "2", ["reason"] = "bad hash" })] },
    }));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_failed_stop_is_named_and_not_called_an_outage(bool isLast)
    {
        GroupReport blocked = new() { Group = "vip", State = GroupState.Blocked, FailedResource = "app", Error = "exit code 1" };
        var now = (Before with { Cluster = Before.Cluster with { Revision = 2 } })
            .With("lb1", r => r with { RevisionNumber = 2, Groups = [blocked] });

        var finding = Gravest(Baseline, ClusterView.Of(now), new HashSet<string> { "lb1" }, isLast, TimeSpan.Zero);
        Assert.Equal("vip cannot be stopped on lb1: exit code 1", finding?.Text.ToString());
    }

    [Theory]
    [InlineData(GroupState.Failed, "exit code 7")]
    [InlineData(GroupState.Starting, null)] // a retry has cleared the group's error
    public void The_result_keeps_the_newest_failed_resource_and_its_error(GroupState state, string? error)
    {
        var now = Before.With("lb1", r => Failed(r, "address", GroupState.Stopped, "long ago", Pictures.Now.AddHours(-1)))
            .With("lb2", r => Failed(r, "app", state, error, Pictures.Now));
        Assert.Equal("vip is not running on any node; its resource app failed on lb2 (exit code 7)", HarmIn(now));

        static NodeReport Failed(NodeReport report, string resource, GroupState state, string? error, DateTimeOffset at) => report with
        {
            Groups = [new() { Group = "vip", State = state, FailCount = 1, FailedResource = resource, Error = error }],
            ResourceFailures = [new() { Group = "vip", Resource = resource, Detail = error ?? "exit code 7", Since = at }],
        };
    }

    [Theory]
    [InlineData(5, "vip is not running on any node; its resource app failed on lb1 (exit code 7)")]
    [InlineData(30, "vip is not running on any node")]
    public void A_failed_start_is_named_before_it_is_counted_unless_it_is_old(int secondsAgo, string expected)
    {
        var now = Before.With("lb1", r => r with
        {
            Groups = [new() { Group = "vip", State = GroupState.Starting }],
            ResourceFailures = [new() { Group = "vip", Resource = "app", Detail = "exit code 7", Since = r.At.AddSeconds(-secondsAgo) }],
        });
        Assert.Equal(expected, Judge(Baseline, now, "lb1")?.Text.ToString());
    }

    [Fact]
    public void A_new_VIP_whose_prefix_shadows_a_route_ends_the_rollout()
    {
        var group = Before.Topology.Groups[0];
        IpResource typo = new() { Name = "typo", Address = "192.0.2.101", PrefixLength = 8 };
        var after = Before.Topology with { Groups = [group with { Resources = [.. group.Resources, typo] }] };
        var warned = Before.With("lb1", r => r with { Warnings = ["route-shadowed 192.0.0.0/8: counts as directly connected"] });

        Assert.Equal(FindingKind.Certain, Judge(StagedBaseline.Of(Before, Before.Topology, after, revision: 2), warned, "lb1")?.Kind);
        Assert.Null(Judge(StagedBaseline.Of(warned, Before.Topology, after, revision: 2), warned, "lb1"));
    }

    [Fact]
    public void Nodes_that_do_not_have_it_yet_are_not_judged() =>
        Assert.Null(HarmIn(Before.WithNode("web2", n => n with { Connected = false })));

    [Fact]
    public void What_the_revision_itself_takes_away_is_not_missed()
    {
        var without = Before.Topology with { Groups = [], VirtualServices = [], Nodes = [.. Before.Topology.Nodes.SkipLast(1)] };
        var baseline = StagedBaseline.Of(Before, Before.Topology, without, revision: 2);
        Assert.Empty(baseline.Running);
        Assert.Null(Judge(baseline,
            Before.With("lb2", r => r with { Peers = [.. r.Peers.Where(p => p.Node != "web2")], Groups = [] }), "lb2"));
    }

    [Fact]
    public void A_rollout_that_an_old_portal_began_is_judged_by_its_migrated_baseline()
    {
        var stored = StoredJson.Read<StagedBaseline>(
            """
            {"revision":2,"inForce":1,"peers":{"lb2":["lb1"]},"quorate":["lb2"],
             "running":["vip"],"ran":["vip"],"served":["http"],"watch":"00:00:05.5"}
            """);

        Assert.Null(Judge(stored, Before, "lb2"));
        Assert.Equal(FindingKind.Suspect, Judge(stored, Before.With("lb1", r => r with { Groups = [] }), "lb2")?.Kind);
    }

    [Fact]
    public void A_standby_that_can_no_longer_run_an_altered_group_ends_the_rollout_at_once()
    {
        var group = Before.Topology.Groups[0];
        var after = Before.Topology with { Groups = [group with { Resources = [.. group.Resources.Reverse()] }] };
        ConditionReport lack = new() { Group = "vip", Name = "ip", Kind = "host", RulesOut = true, Detail = "there is no interface eht0" };
        var now = Before.With("lb2", r => r with { Conditions = [lack with { State = ConditionState.Failing }] });

        var finding = Judge(StagedBaseline.Of(Before, Before.Topology, after, revision: 2), now, "lb2");
        Assert.Equal((FindingKind.Certain, "lb2 can no longer run vip, because ip fails (there is no interface eht0)"),
            (finding?.Kind, finding?.Text.ToString()));
        Assert.Null(Judge(StagedBaseline.Of(now, Before.Topology, after, revision: 2), now, "lb2"));
    }

    [Fact]
    public void A_node_that_has_yielded_an_altered_group_is_not_said_to_fail_a_condition()
    {
        var group = Before.Topology.Groups[0];
        var after = Before.Topology with { Groups = [group with { Resources = [.. group.Resources.Reverse()] }] };
        var mark = Agent.Core.Model.ServedYield.MarkOf("vip", Sentence.Verbatim("connection refused"));

        var now = Before.With("lb2", r => r with { Conditions = [mark] });

        var finding = Judge(StagedBaseline.Of(Before, Before.Topology, after, revision: 2), now, "lb2");
        Assert.Equal((FindingKind.Certain, "vip was not served on lb2 (connection refused)"), (finding?.Kind, finding?.Text.ToString()));
    }

    [Fact]
    public void A_new_service_is_not_judged_by_the_checks_of_a_standby()
    {
        var baseline = StagedBaseline.Of(Before, Before.Topology with { VirtualServices = [] }, Before.Topology, revision: 2);

        Assert.Null(Judge(baseline, Before.With("lb2", r => r with { Checks = [Down("192.0.2.21:80"), Down("192.0.2.22:80")] }), "lb2"));
    }

    internal static HarmFinding? Gravest(StagedBaseline baseline, ClusterView view, HashSet<string> released, bool isLast, TimeSpan age) =>
        HarmFinding.Gravest(new Harm(baseline, baseline.ScopeOf(released, isLast, age), view).Findings());

    private static CheckReport Down(string server) => new() { Service = "http", RealServer = server, State = CheckState.Down };

    private static string? HarmIn(ClusterStatus now) => Judge(Baseline, now, "lb2")?.Text.ToString();

    private static HarmFinding? Judge(StagedBaseline baseline, ClusterStatus now, string released) => Gravest(baseline,
        ClusterView.Of(now.With(released, r => r with { RevisionNumber = 2 })), new HashSet<string> { released }, isLast: false,
        age: TimeSpan.FromSeconds(10));
}
