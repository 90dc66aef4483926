using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.Agent.Host.Tests.Events;

public sealed class FlapWatchTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly FlapWatch _watch;

    public FlapWatchTests() => _watch = new(_time);

    [Fact]
    public void The_third_failure_begins_a_warning_that_lasts_until_five_quiet_minutes_have_passed()
    {
        Happen(EventKind.ConditionFailed, 240, 240);
        Assert.Empty(_watch.Warnings());
        Happen(EventKind.ConditionFailed, 240, 290);
        Assert.Equal(["flapping web/haproxy: 4 failures; the last: inactive"], _watch.Warnings());

        _time.Advance(TimeSpan.FromSeconds(299));
        Assert.Single(_watch.Warnings());
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.Empty(_watch.Warnings());
        Happen(EventKind.ConditionFailed, 0);
        Assert.Empty(_watch.Warnings());
    }

    [Fact]
    public void The_condition_of_a_database_copy_does_not_flap()
    {
        _watch.IsCopy = _ => true;
        Happen(EventKind.ConditionFailed, 1, 1, 1);
        Assert.Empty(_watch.Warnings());
    }

    [Fact]
    public void Rare_failures_are_no_flapping()
    {
        Happen(EventKind.ConditionFailed, 0, 301, 301, 301, 301);
        Assert.Empty(_watch.Warnings());
    }

    [Theory]
    [InlineData(EventKind.GroupStarted, true)]
    [InlineData(EventKind.GroupRestarting, false)]
    [InlineData(EventKind.GroupStarting, false)]
    public void A_resource_flaps_only_if_it_runs_between_its_failures(string between, bool flaps)
    {
        for (var i = 0; i < 3; i++)
        {
            Happen(EventKind.GroupFailed, 40);
            Happen(between, 1);
        }

        Assert.Equal(flaps ? ["flapping web/app: 3 failures; the last: exit code 7"] : [], _watch.Warnings());
    }

    [Fact]
    public void A_pulled_cable_is_one_failure()
    {
        Dictionary<string, string> vip = new(StringComparer.Ordinal) { ["group"] = "web", ["condition"] = "vip", ["resource"] = "vip" };
        for (var pulls = 1; pulls <= 3; pulls++)
        {
            Assert.Empty(_watch.Warnings());
            foreach (var kind in (string[])[EventKind.GroupFailed, EventKind.GroupRestarting, EventKind.GroupFailed])
                _watch.Note(kind, vip);
            _watch.Note(EventKind.ConditionFailed, vip);
            Happen(EventKind.GroupStarted, 20);
        }

        Assert.Contains("3 failures", Assert.Single(_watch.Warnings()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Failures_in_a_silence_count_only_if_no_pause_is_reported(bool isPause)
    {
        Happen(EventKind.ConditionFailed, 0);
        for (var silence = 0; silence < 2; silence++)
        {
            Happen(EventKind.ConditionFailed, 60);
            Happen(EventKind.NodeDead, 2);
            Happen(EventKind.NodeUp, 3);
            _time.Advance(TimeSpan.FromSeconds(8));
            Assert.Empty(_watch.Warnings());
            if (isPause)
                _watch.Excuse(beganAgo: TimeSpan.FromSeconds(16), endedAgo: TimeSpan.FromSeconds(3));
        }

        _time.Advance(TimeSpan.FromSeconds(8));
        Assert.Equal(isPause ? [] : ["flapping web/haproxy: 3 failures; the last: inactive"], _watch.Warnings());
    }

    [Fact]
    public void A_dead_peer_delays_the_warning_by_at_most_a_minute()
    {
        Happen(EventKind.NodeDead, 0);
        Happen(EventKind.ConditionFailed, 20, 20, 20);
        Assert.Single(_watch.Warnings());
    }

    [Fact]
    public void A_link_that_never_stays_up_for_long_enough_to_ask_still_flaps()
    {
        for (var silence = 0; silence < 4; silence++)
        {
            Happen(EventKind.ConditionFailed, 3);
            Happen(EventKind.NodeDead, 2);
            Happen(EventKind.NodeUp, 1);
        }

        Assert.Single(_watch.Warnings());
    }

    [Fact]
    public void A_pause_of_a_pair_excuses_nothing_unless_the_peer_has_failed_in_it_too()
    {
        var report = At(100, EventKind.NetworkPaused);

        Assert.Equal([(87_000_000, 100_000_000)], PauseWatch.Pauses([], [report], isPair: false));
        Assert.Single(PauseWatch.Pauses([report], [At(90, EventKind.ConditionFailed)], isPair: true));
        Assert.Empty(PauseWatch.Pauses([report, At(90, EventKind.GroupFailed)], [At(60, EventKind.ConditionFailed)], isPair: true));

        static NodeEvent At(long second, string kind) => new()
        {
            Sequence = 0,
            Order = second * 1_000_000,
            At = default,
            Kind = kind,
            Severity = EventSeverity.Warning,
            Data = new Dictionary<string, string>(StringComparer.Ordinal) { ["durationMs"] = "5000.0" },
        };
    }

    private void Happen(string kind, params int[] pausesInSeconds)
    {
        foreach (var seconds in pausesInSeconds)
        {
            _time.Advance(TimeSpan.FromSeconds(seconds));
            _watch.Note(kind, new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["group"] = "web",
                ["condition"] = "haproxy",
                ["detail"] = "inactive",
                ["resource"] = "app",
                ["reason"] = "exit code 7",
                ["sinceMs"] = "2300.0",
            });
        }
    }
}
