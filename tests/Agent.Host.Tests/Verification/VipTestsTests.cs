using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Model;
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

    private readonly Observations _observations = new(TimeProvider.System);
    private readonly VipTests _tests;
    private IReadOnlyList<VipQuery> _asked = [];
    private Func<VipQuery, bool> _answers = _ => true;
    private ClientPath? _path = Direct;
    private Instant _now = new(TimeSpan.TicksPerDay);
    private ulong _frames;
    private bool _isSilent;

    public VipTestsTests()
    {
        _tests = new("b", this, () => _now, new Dictionary<string, string>(StringComparer.Ordinal));
        _tests.Follow(With(vips: 1));
    }

    private VipObservation Echo => Assert.Single(_observations.Entries, entry => entry.Test == ClientTest.Echo);

    [Fact]
    public void A_lost_packet_changes_nothing_and_a_failover_is_no_failure()
    {
        Assert.Equal([ObservationState.Answered], Rounds(1, answered: true));
        Assert.Equal([ObservationState.Answered, ObservationState.Pending, ObservationState.Pending, ObservationState.Pending],
            Rounds(4, answered: false));
        Assert.Equal([ObservationState.Failed], Rounds(1, answered: false));
        Assert.Equal((true, false, "no echo reply"), (Echo.Worked, Echo.LinkSilent, Echo.Detail));
        Assert.Equal([ObservationState.Answered], Rounds(1, answered: true));
    }

    [Fact]
    public void The_history_survives_owning_the_VIP_but_not_another_path_or_a_stop_on_purpose()
    {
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
        Rounds(7, answered: false);
        Assert.False(Echo.Worked);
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
        Rounds(5, answered: false);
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
        Rounds(1, answered: true);
        Assert.Equal([true, true], _asked.Select(query => query.IsEcho));
    }

    [Fact]
    public void A_thousand_VIPs_take_turns_within_the_limits_and_one_that_fails_is_found_in_time()
    {
        _tests.Follow(With(vips: 1_000));
        Rounds(8, answered: true);
        Assert.Equal(2, _observations.Entries.Count);
        Assert.Equal(VipTests.MostEntries, Echo.Addresses.Count);
        Assert.Equal(VipTests.MostPerRound, _asked.Count(query => !query.IsEcho));
        Assert.Equal(VipTests.MostBroadcasts, _asked.Count(query => query is { IsEcho: false, To: null }));

        var dead = _asked[^1].Address;
        _answers = query => !query.Address.Equals(dead);
        for (var i = 0; i < 7; i++)
            Round();
        Assert.All(_observations.Entries.Where(entry => entry.State != ObservationState.Answered),
            entry => Assert.Equal((ObservationState.Failed, dead.ToString()), (entry.State, Assert.Single(entry.Addresses))));
        Assert.Contains(_observations.Entries, entry => entry.State == ObservationState.Failed);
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
        Assert.Equal(ObservationState.Failed, Rounds(5, answered: false)[^1]);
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
        Rounds(2, answered: true);
        Assert.True(Assert.Single(_asked).IsEcho);
        Rounds(2, answered: false);
        Assert.Equal(_path.Gateway, Assert.Single(_asked, query => !query.IsEcho).Address);
    }

    [Fact]
    public void A_default_check_is_rare_also_when_it_is_refused_and_a_short_gap_is_no_failure()
    {
        var script = new ScriptCondition { Name = "web", Command = ["curl", "http://127.0.0.1/"] };
        _tests.Follow(With(vips: 1) with { Groups = [With(vips: 1).Groups[0] with { Conditions = [script] }] });
        var record = Assert.Single(_tests.Vips[0].Checks).Record;

        Assert.InRange(Attempts(61, failure: null), 6, 7);
        Assert.InRange(Attempts(3, $"refused"), 2, 3);
        Assert.Equal(ObservationState.Pending, record.State);
        Assert.InRange(Attempts(60, $"refused"), 6, 9);
        Assert.Equal(ObservationState.Failed, record.State);

        int Attempts(int seconds, Sentence? failure)
        {
            var count = 0;
            for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end; _now += TimeSpan.FromSeconds(1))
            {
                _tests.Round((_, began) =>
                {
                    count++;
                    record.Note(began, _now, failure, _tests.Grace);
                });
            }

            return count;
        }
    }

    public IReadOnlyList<ClientPath?> PathsTo(IReadOnlyList<IPAddress> addresses) =>
        [.. addresses.Select(_ => _path is null ? null : _path with { Received = _frames })];

    public IReadOnlyList<VipAnswer> Ask(IReadOnlyList<VipQuery> questions, TimeSpan wait) =>
        [.. (_asked = questions).Select(query => _answers(query) ? new VipAnswer(true, PhysicalAddress.None) : default)];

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

    private List<ObservationState> Rounds(int count, bool answered)
    {
        _answers = _ => answered;
        return [.. Enumerable.Range(0, count).Select(_ => Round())];
    }

    private ObservationState Round()
    {
        (_now, _frames) = (_now + TimeSpan.FromSeconds(1), _frames + (_isSilent ? 0u : 1));
        _tests.Round((_, _) => Assert.Fail("No check may start."));
        _observations.Update(_tests.Vips, _now);
        return _observations.Entries.First(entry => entry.Test == ClientTest.Echo).State;
    }
}
