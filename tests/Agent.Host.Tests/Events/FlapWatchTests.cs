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
            });
        }
    }
}
