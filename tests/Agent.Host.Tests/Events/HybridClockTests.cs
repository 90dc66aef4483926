using ClusterPortal.Agent.Host.State.Events;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.Agent.Host.Tests.Events;

public sealed class HybridClockTests
{
    [Fact]
    public void It_never_goes_back_although_the_wall_clock_does()
    {
        var time = new FakeTimeProvider();
        var clock = new HybridClock(time);
        var first = clock.Next();
        time.AdjustTime(time.GetUtcNow() - TimeSpan.FromHours(1));

        Assert.True(clock.Next() > first);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(8, false)]
    [InlineData(-8, false)]
    public void It_follows_a_corrected_wall_clock_once_another_node_agrees_with_that(int otherHoursAhead, bool follows)
    {
        var time = new FakeTimeProvider();
        var right = new HybridClock(time).Next();
        var clock = new HybridClock(time);
        time.AdjustTime(time.GetUtcNow() + TimeSpan.FromHours(8));
        clock.Next();
        time.AdjustTime(time.GetUtcNow() - TimeSpan.FromHours(8));
        clock.Heard(right + (otherHoursAhead * 3_600_000_000));

        Assert.Equal(follows, clock.Next() - right is > 0 and < 1_000);
    }

    [Theory]
    [InlineData(8, true)]
    [InlineData(9, false)]
    public void It_follows_a_corrected_wall_clock_if_that_agrees_with_a_node_that_has_gone_since(int hoursBack, bool follows)
    {
        var time = new FakeTimeProvider();
        var right = new HybridClock(time).Next();
        var clock = new HybridClock(time);
        time.AdjustTime(time.GetUtcNow() + TimeSpan.FromHours(8));
        clock.Next();
        clock.Heard(right);
        time.AdjustTime(time.GetUtcNow() - TimeSpan.FromHours(hoursBack));

        Assert.Equal(follows, clock.Next() - right < 1_000);
    }

    [Fact]
    public void It_is_ahead_of_what_was_heard()
    {
        var clock = new HybridClock(new FakeTimeProvider());
        var heard = clock.Next() + 5_000_000;
        clock.Heard(heard);

        Assert.True(clock.Next() > heard);
    }

    [Fact]
    public void A_clock_that_is_hours_ahead_is_not_followed()
    {
        var clock = new HybridClock(new FakeTimeProvider());
        var own = clock.Next();
        clock.Heard(own + (3_600L * 1_000_000));

        Assert.InRange(clock.Next(), own, own + 1_000);
    }
}
