using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

/// <summary>When lb1 blames its own path to the real servers, and when it must not. The lab runs the same with real agents.</summary>
public sealed class ServerPathTests
{
    private const long Revision = 7;

    private static readonly OtherDirectors Reaching = new(["lb2"], AllFail: false);
    private static readonly OtherDirectors Failing = new([], AllFail: true);

    private static readonly VirtualService Http = new()
    {
        Name = "http",
        Check = new HealthCheck { IntervalMs = 2_000, TimeoutMs = 1_000 },
        RealServers = [new RealServer { Address = "192.0.2.21" }],
    };

    private readonly ServerPath _path = new("web");
    private Instant _now = new(TimeSpan.TicksPerDay);

    [Fact]
    public void A_director_that_alone_reaches_no_server_becomes_the_last_resort()
    {
        Assert.All(Pass(8, ServerReach.None, Reaching), AssertOnlyHoldsFailback);
        var mark = Pass(1, ServerReach.None, Reaching)[0]!;
        Assert.Equal("it reaches no real server, unlike lb2", mark.Detail);

        var topology = new ClusterTopology { Name = "t", Groups = [new Group { Name = "web" }] };
        var eligibility = Eligibility.Of(topology, [mark, mark with { Kind = "script", RulesOut = false, Weight = 50 }])["web"];
        Assert.True(eligibility.IsLastResort);
        Assert.False(eligibility.RulesOut);
    }

    [Theory]
    [InlineData(3, 5)]
    [InlineData(30, 0)]
    public void The_hold_down_runs_while_the_failures_are_counted(int fadingSeconds, int secondsLeft)
    {
        Assert.All(Pass(fadingSeconds, ServerReach.Fading, Reaching), Assert.Null);
        Assert.All(Pass(secondsLeft, ServerReach.None, Reaching), AssertOnlyHoldsFailback);
        Assert.True(Pass(1, ServerReach.None, Reaching)[0]!.RulesOut);
    }

    [Fact]
    public void The_slow_check_of_a_drained_server_does_not_lengthen_the_hold_down()
    {
        var drained = new RealServer { Address = "192.0.2.22", Drain = true, Check = new HealthCheck { IntervalMs = 60_000 } };

        Assert.Equal(ServerPath.HoldDown([Http]), ServerPath.HoldDown([Http with { RealServers = [.. Http.RealServers, drained] }]));
    }

    [Fact]
    public void Servers_that_fail_and_recover_together_move_nothing_although_the_directors_notice_it_apart()
    {
        for (var round = 0; round < 3; round++)
        {
            Assert.All(Pass(4, ServerReach.None, Reaching), AssertOnlyHoldsFailback);
            Assert.All(Pass(5, ServerReach.None, Failing), AssertOnlyHoldsFailback);
            Assert.All(Pass(60, ServerReach.None, Failing), Assert.Null);
            Assert.All(Pass(4, ServerReach.None, Reaching), AssertOnlyHoldsFailback);
            Assert.All(Pass(1, ServerReach.Some, Reaching), Assert.Null);
        }
    }

    [Fact]
    public void Short_pauses_do_not_add_up()
    {
        for (var round = 0; round < 5; round++)
        {
            Assert.All(Pass(7, ServerReach.None, Reaching), AssertOnlyHoldsFailback);
            Assert.All(Pass(1, ServerReach.Undecided, Reaching), Assert.Null);
        }
    }

    [Fact]
    public void A_start_a_new_service_or_silent_directors_prove_nothing()
    {
        Assert.All(Pass(60, ServerReach.Undecided, Reaching), Assert.Null);
        AssertOnlyHoldsFailback(_path.Judge(ServerReach.None, ServerPath.HoldDown([Http]), _now));
        Assert.All(Pass(60, ServerReach.None, OtherDirectors.Unknown), AssertOnlyHoldsFailback);
    }

    [Fact]
    public void The_group_returns_only_some_time_after_the_path()
    {
        Assert.True(Pass(10, ServerReach.None, Reaching)[^1]!.RulesOut);
        Assert.All(Pass(60, ServerReach.None, Failing), AssertOnlyHoldsFailback);
        Assert.All(Pass(60, ServerReach.Undecided, Reaching), AssertOnlyHoldsFailback);
        Assert.All(Pass(8, ServerReach.Some, Reaching), AssertOnlyHoldsFailback);
        Assert.All(Pass(1, ServerReach.Some, Reaching), Assert.Null);
    }

    [Fact]
    public void Only_a_current_director_with_the_same_revision_is_a_witness()
    {
        Assert.Equal(["lb2"], Read(("lb2", Answer("web"))).Reaching);
        Assert.Empty(Read(("lb2", Answer("web") with { Report = ReportAt(Revision - 1) })).Reaching);
        Assert.Same(OtherDirectors.Unknown, Read(("lb2", Answer("web")), ("lb3", Answer() with { ReachesServers = null })));
        Assert.Same(OtherDirectors.Unknown, Read(("lb2", Answer("web")), ("lb3", null)));
    }

    [Fact]
    public void A_fault_is_shared_only_if_every_director_has_it()
    {
        Assert.True(Read(("lb2", Answer("mail")), ("lb3", Answer())).AllFail);
        Assert.False(Read(("lb2", Answer())).AllFail);
    }

    private static void AssertOnlyHoldsFailback(ConditionReport? condition) =>
        Assert.True(condition is { State: ConditionState.Settling, RulesOut: false, Weight: 0 }, $"it is {condition}");

    private static RelayAnswer Answer(params string[] reached) =>
        new(new(Ok: true), ReportAt(Revision)) { ReachesServers = reached };

    private static NodeReport ReportAt(long revision) =>
        new() { Node = "", AgentVersion = "", At = default, Incarnation = "", Sequence = 0, RevisionNumber = revision };

    /// <param name="up">The directors whose heartbeats arrive, of lb2 and lb3. One without an answer is silent.</param>
    private static OtherDirectors Read(params (string Node, RelayAnswer? Answer)[] up) => ServerPathWatch.Read(
        "web", ["lb2", "lb3"], [.. up.Select(one => one.Node)],
        up.Where(one => one.Answer is not null).ToDictionary(one => one.Node, one => one.Answer!, StringComparer.Ordinal), Revision);

    /// <returns>The condition of each second.</returns>
    private List<ConditionReport?> Pass(int seconds, ServerReach reach, OtherDirectors others)
    {
        var conditions = new List<ConditionReport?>();
        for (var second = 0; second < seconds; second++)
        {
            _now += TimeSpan.FromSeconds(1);
            _path.Hear(others, _now);
            conditions.Add(_path.Judge(reach, ServerPath.HoldDown([Http]), _now));
        }

        return conditions;
    }
}
