using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>An observer's rounds against a played network, a second apart.</summary>
public sealed class VipTestsTests : IVipClient
{
    private static readonly Link Eth0 = new(2, "eth0", TestNetwork.Hardware(2), Up: true, Carrier: true, Loopback: false);
    private static readonly ClientPath Direct = new(Eth0, Received: 0) { Source = IPAddress.Parse("10.78.200.2") };
    private static readonly HealthCheck Page = new() { Type = CheckType.Negotiate, Service = "http", Port = 80, Request = "/" };
    private static readonly HttpCondition Health = new() { Name = "proxy", Request = "/health" };
    private static readonly CheckOutcome Passing = new(Ok: true, CheckOutcome.Connected, TimeSpan.Zero);

    private readonly List<string> _requests = [];
    private readonly Observations _observations = new(TimeProvider.System);
    private readonly VipTests _tests;
    private IReadOnlyList<VipQuery> _asked = [];
    private Func<VipQuery, bool> _answers = _ => true;
    private ClientPath? _path = Direct;
    private Instant _now = new(TimeSpan.TicksPerDay);
    private ulong _frames;
    private bool _isSilent;
    private string? _owner;
    private Func<string?, CheckOutcome?> _outcome = _ => Passing;

    public VipTestsTests()
    {
        _tests = new("b", this, () => _now, new Dictionary<string, string>(StringComparer.Ordinal));
        _tests.Follow(With(vips: 1));
    }

    private VipObservation Echo => Assert.Single(_observations.Entries, entry => entry.Test == ClientTest.Echo);

    private VipObservation Check => Assert.Single(_observations.Entries, entry => entry.Test == ClientTest.Check);

    [Fact]
    public void A_lost_packet_changes_nothing_and_a_failover_is_no_failure()
    {
        Assert.Equal([ObservationState.Answered], Rounds(5, answered: true).Distinct());
        Assert.Equal([ObservationState.Answered, ObservationState.Pending, ObservationState.Pending, ObservationState.Pending],
            Rounds(4, answered: false));
        Assert.Equal([ObservationState.Failed], Rounds(1, answered: false));
        Assert.Equal((true, false, "no echo reply"), (Echo.Worked, Echo.LinkSilent, Echo.Detail));
        Assert.Equal(ObservationState.Answered, Rounds(3, answered: true)[^1]);
    }

    [Fact]
    public void Only_an_answer_or_a_cleanup_ends_a_failure_and_another_path_has_no_history()
    {
        _owner = "a";
        Rounds(1, answered: true);
        _path = Direct with { IsLocal = true };
        Assert.Equal([ObservationState.Local], Rounds(1, answered: true));
        Assert.Empty(_asked);
        _path = Direct with { IsRouted = true };
        Rounds(7, answered: false);
        Assert.Equal((ObservationState.Failed, false), (Assert.Single(_observations.Entries).State, Echo.Worked));
        _path = Direct;
        Rounds(7, answered: false);
        Assert.True(Echo.Worked);

        _tests.Follow(With(vips: 1) with { Groups = [With(vips: 1).Groups[0] with { Disabled = true }] });
        _tests.Follow(With(vips: 1));
        Assert.Equal([ObservationState.Failed], Rounds(7, answered: false).Distinct());
        Assert.Equal((true, "a"), (Echo.Worked, Echo.Owner));

        _tests.Vips[0].Dismiss();
        Assert.Equal([ObservationState.Unable], Rounds(60, answered: false).Distinct());
        Rounds(3, answered: true);
        Assert.Equal(ObservationState.Failed, Rounds(10, answered: false)[^1]);
    }

    [Fact]
    public void A_new_owner_is_asked_at_once_and_may_always_have_dropped_ping()
    {
        _owner = "a";
        Rounds(1, answered: true);
        (_owner, _answers) = ("c", query => !query.IsEcho);
        Play(5);
        Assert.Equal((ObservationState.Failed, false), (Echo.State, Echo.Worked));
    }

    [Fact]
    public void A_restarted_agent_knows_which_tests_have_worked()
    {
        var tests = new VipTests("b", this, () =>
            _now, new Dictionary<string, string>(StringComparer.Ordinal) { ["10.78.0.2 echo"] = "eth0" });
        tests.Follow(With(vips: 2));
        Assert.Equal([false, true], tests.Vips.Select(vip => vip.Echo.Worked));
    }

    [Fact]
    public void A_node_without_a_route_a_carrier_or_any_frames_says_so()
    {
        Rounds(1, answered: true);
        _isSilent = true;
        Rounds(9, answered: false);
        Assert.True(Echo.LinkSilent);
        foreach (var path in new[] { null, Direct with { Link = Eth0 with { Carrier = false } } })
        {
            _path = path;
            Assert.Equal([ObservationState.Unable], Rounds(1, answered: true));
            Assert.Empty(_asked);
        }
    }

    [Fact]
    public void No_ARP_request_is_sent_in_the_name_of_a_VIP()
    {
        _tests.Follow(With(vips: 2));
        _path = Direct with { Source = VipCluster.Numbered(1, ipv6: false) };
        Assert.Equal([true, true], Play(2).Select(query => query.IsEcho));
    }

    [Theory]
    [InlineData(8)]
    [InlineData(1_000)]
    public void One_VIP_a_second_causes_ARP_and_a_dead_group_is_still_found_and_cleared_in_time(int vips)
    {
        _tests.Follow(With(vips));
        for (var i = 0; i < TestPlan.MostEntries + 5; i++)
            Assert.Single(Play(1).Where(query => !query.Confirms).DistinctBy(query => query.Address));
        Assert.DoesNotContain(_observations.Entries, entry => entry.State is ObservationState.Pending or ObservationState.Failed);
        Assert.Equal(Math.Min(vips, TestPlan.MostEntries), Echo.Addresses.Count);
        Assert.Equal(Echo.Addresses.Count, Play(5).Count(query => query.IsEcho));

        Rounds(7, answered: false);
        Assert.Contains(_observations.Entries, entry => entry is { Test: ClientTest.Neighbour, State: ObservationState.Failed });
        Assert.InRange(Play(60).Count(query => !query.IsEcho), 60, 180);
        Rounds(6, answered: true);
        Assert.DoesNotContain(_observations.Entries, entry => entry.State == ObservationState.Failed);
    }

    [Fact]
    public void A_director_does_not_check_a_service_that_its_own_table_would_balance()
    {
        var page = new HealthCheck { Type = CheckType.Negotiate, Service = "http" };
        var topology = With(vips: 1);
        _tests.Follow(topology with
        {
            Groups = [topology.Groups[0] with { Resources = [.. topology.Groups[0].Resources, new DirectorResource { Name = "table" }] }],
            VirtualServices = [new() { Name = "http", Group = "web", Address = "10.78.0.1", Port = 80, ClientCheck = page }],
        });
        Rounds(1, answered: true);
        Assert.Equal(ObservationState.Unable, Assert.Single(_observations.Entries, entry => entry.Service == "http").State);
        Assert.Empty(_requests);
    }

    [Fact]
    public void Many_short_gaps_are_loss_once_the_test_was_steady_and_two_failovers_are_not()
    {
        Gaps(10, length: 2);
        Assert.False(Echo.Lossy);
        Rounds(12, answered: true);
        Gaps(2, length: 4);
        Assert.False(Echo.Lossy);
        Gaps(2, length: 1);
        Assert.True(Echo.Lossy);
        Assert.Equal(ObservationState.Failed, Rounds(10, answered: false)[^1]);
        Rounds(12, answered: true);
        Assert.False(Echo.Lossy);

        void Gaps(int count, int length)
        {
            for (var i = 0; i < count; i++)
            {
                Rounds(length, answered: false);
                Rounds(1, answered: true);
            }
        }
    }

    [Fact]
    public void An_observer_asks_its_router_only_while_it_misses_answers()
    {
        _path = Direct with { IsRouted = true, Gateway = IPAddress.Parse("10.78.200.1") };
        Assert.True(Assert.Single(Play(5)).IsEcho);
        Rounds(2, answered: false);
        Assert.Equal(_path.Gateway, Assert.Single(_asked, query => !query.IsEcho).Address);
    }

    [Theory]
    [InlineData("/", null, 6)]
    [InlineData("/", 2_000, 30)]
    [InlineData("/health", null, 60)]
    [InlineData("/health", 30_000, 2)]
    public void Only_a_health_path_is_asked_every_second_and_an_interval_is_kept(string path, int? intervalMs, int requests)
    {
        Follow(Page with { Request = path, IntervalMs = intervalMs ?? Page.IntervalMs });
        Assert.Equal(requests, Requests(60).Count);
    }

    [Fact]
    public void A_default_check_is_rare_and_backs_off_and_a_short_gap_is_no_failure()
    {
        Follow(check: null, new ScriptCondition { Name = "web", Command = ["curl", "http://127.0.0.1/"] });
        Assert.Equal(12, Requests(60).Count);
        Assert.Equal((ServedEvidence.Port, 80), (Check.Shows, Check.Port));
        _outcome = _ => Failing(TestFailure.Refused);
        Requests(3);
        Assert.Equal(ObservationState.Pending, Check.State);
        Requests(180);
        Assert.Equal((ObservationState.Failed, TestFailure.Refused), (Check.State, Check.Failure));
        Assert.Equal(2, Requests(60).Count);
    }

    [Fact]
    public void The_health_path_finds_an_outage_for_the_rare_check()
    {
        Follow(Page, Health);
        Assert.Equal([61, 7], Requests(61).CountBy(path => path).Select(one => one.Value));
        _outcome = _ => Failing(TestFailure.Unreachable);
        Requests(5);
        Assert.Equal(ObservationState.Failed, Check.State);
    }

    [Fact]
    public void A_rejected_health_path_rests_for_ever_longer_and_raises_nothing_beside_a_passing_check()
    {
        Follow(Page, Health);
        _outcome = path => path == "/" ? Passing : Failing(TestFailure.Error);
        Assert.Equal(3, Requests(3_600).Count(path => path == "/health"));
        Assert.Equal((ObservationState.Answered, ServedEvidence.Check), (Check.State, Check.Shows));
    }

    [Fact]
    public void An_attempt_that_hangs_withdraws_the_answer_and_gets_no_second_one()
    {
        Follow(check: null, Health);
        Requests(2);
        Assert.Equal(ServedEvidence.HealthPath, Check.Shows);
        _outcome = _ => null;
        Assert.Single(Requests(4));
        Assert.Equal(ObservationState.Pending, Check.State);
    }

    [Fact]
    public void A_tolerated_error_status_shows_only_that_the_port_answers()
    {
        Follow(Page);
        _outcome = _ => Passing with { HttpStatus = 403 };
        Requests(1);
        Assert.Equal(ServedEvidence.Port, Check.Shows);
    }

    [Fact]
    public void A_doubt_of_the_owner_fails_without_a_history_but_not_before_the_grace_and_ends_with_its_reason()
    {
        OwnedBy("a");
        Doubt("a");
        _outcome = _ => Failing(TestFailure.Unreachable);
        Play(4);
        Assert.Equal(ObservationState.Pending, Check.State);
        Play(2);
        Assert.Equal((ObservationState.Failed, true, "shop"), (Check.State, Check.Worked, Check.Service));

        Doubt("a");
        Play(1);
        Assert.Equal(ObservationState.Failed, Check.State);

        _tests.Follow([], With(vips: 1));
        Assert.Empty(Requests(10));
        Assert.DoesNotContain(_observations.Entries, entry => entry.Test == ClientTest.Check);
    }

    [Fact]
    public void A_doubt_of_the_former_owner_says_nothing_about_the_next()
    {
        OwnedBy("a");
        Doubt("a");
        _outcome = _ => Failing(TestFailure.Unreachable);
        Play(6);

        OwnedBy("c");
        Doubt("a");
        Assert.Empty(Requests(10));
        Assert.DoesNotContain(_observations.Entries, entry => entry.Test == ClientTest.Check);
    }

    [Fact]
    public void A_doubt_that_cannot_be_tested_is_tested_again_after_a_rest()
    {
        OwnedBy("a");
        Doubt("a");
        _outcome = _ => Failing(TestFailure.Unreachable) with { Counts = false };

        Assert.Single(Requests(20));
        Doubt("a");
        Assert.Empty(Requests(15));
        Assert.Equal(ObservationState.Unable, Check.State);
        Doubt("a");
        Assert.Single(Requests(20));
    }

    public IReadOnlyList<ClientPath?> PathsTo(IReadOnlyList<IPAddress> addresses) =>
        [.. addresses.Select(_ => _path is null ? null : _path with { Received = _frames })];

    public IReadOnlyList<VipAnswer> Ask(IReadOnlyList<VipQuery> questions, TimeSpan wait) =>
        [.. (_asked = questions).Select(query => _answers(query) ? new VipAnswer(true) : default)];

    void IVipClient.Interrupt() => throw new NotSupportedException();

    public void Dispose() => _asked = [];

    private static ClusterTopology With(int vips) => new()
    {
        Name = "lab",
        Timing = new() { DeadtimeMs = 3_000 },
        Nodes = [AgentCluster.NodeOf(1), AgentCluster.NodeOf(2)],
        Groups =
        [
            new()
            {
                Name = "web",
                Resources =
                    [.. Enumerable.Range(0, vips)
                        .Select(i => new IpResource { Name = $"v{i}", Address = $"{VipCluster.Numbered(i, ipv6: false)}" })],
            },
        ],
    };

    private static CheckOutcome Failing(TestFailure how) => Passing with { Ok = false, Failure = how };

    private void Follow(HealthCheck? check, params NodeCondition[] conditions) =>
        _tests.Follow(With(vips: 1) with { Groups = [With(vips: 1).Groups[0] with { ClientCheck = check, Conditions = conditions }] });

    private void OwnedBy(string owner)
    {
        _owner = owner;
        Play(6); // a new owner is tested three times
    }

    private void Doubt(string owner)
    {
        var topology = With(vips: 1);
        var service = new VirtualService { Name = "shop", Address = _tests.Vips[0].Text, Port = 80 };
        var check = new ClientCheck(topology.Groups[0], service, DefaultClientChecks.Connect, service.Address);
        _tests.Follow([new OwnerDoubt(check, owner, () => Passing)], topology);
    }

    private List<VipQuery> Play(int seconds) => [.. Enumerable.Range(0, seconds).Select(_ => Round()).SelectMany(_ => _asked)];

    private List<string> Requests(int seconds)
    {
        _requests.Clear();
        Play(seconds);
        return _requests;
    }

    private List<ObservationState> Rounds(int count, bool answered)
    {
        _answers = _ => answered;
        return [.. Enumerable.Range(0, count).Select(_ => Round())];
    }

    private ObservationState Round()
    {
        (_now, _frames) = (_now + TimeSpan.FromSeconds(1), _frames + (_isSilent ? 0u : 1));
        _tests.Round(_ => _owner, check =>
        {
            _requests.Add(check.Target.Check.Request ?? "");
            if (_outcome(check.Target.Check.Request) is { } outcome)
                check.Finish(outcome, _now, _tests.Grace);
        });
        _observations.Update(_tests.Vips, _now);
        return _observations.Entries.First(entry => entry.Test == ClientTest.Echo).State;
    }
}
