using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Host.State.Events;

/// <summary>
/// A hybrid logical clock in microseconds of Unix time: follows the wall clock, never goes back, and is never behind a reading
/// heard from another node, so that sorting by it puts a cause before its effect. It goes back only when both the wall clock and
/// another node show that it is far ahead. Safe from any thread.
/// </summary>
public sealed class HybridClock(TimeProvider time)
{
    /// <summary>A reading further ahead than this is a broken clock elsewhere, and is not followed: microseconds.</summary>
    private const long FurthestAhead = 60_000_000;

    private const long NeverHeard = long.MinValue / 2;

    private long _last;

    /// <summary>What the node that was heard last showed when this machine booted. It may be gone when NTP steps the wall clock.</summary>
    private long _otherAtBoot = NeverHeard;

    /// <summary>A reading above every earlier one.</summary>
    public long Next()
    {
        var wall = Wall();
        LeaveFuture(wall);
        while (true)
        {
            var last = Volatile.Read(ref _last);
            var next = Math.Max(last + 1, wall);
            if (Interlocked.CompareExchange(ref _last, next, last) == last)
                return next;
        }
    }

    /// <summary>The newest reading, for a packet to carry.</summary>
    public long Current => Math.Max(Volatile.Read(ref _last), Wall());

    /// <summary>A reading that another node sent.</summary>
    public void Heard(long reading)
    {
        var wall = Wall();
        if (reading > wall + FurthestAhead)
            return;
        Volatile.Write(ref _otherAtBoot, Math.Max(reading, 0) - SinceBoot());
        LeaveFuture(wall);
        long last;
        while (reading > (last = Volatile.Read(ref _last)))
        {
            if (Interlocked.CompareExchange(ref _last, reading, last) == last)
                return;
        }
    }

    /// <summary>After NTP has corrected a boot's clock, this node's events would sort after all others for hours.</summary>
    private void LeaveFuture(long wall)
    {
        var last = Volatile.Read(ref _last);
        if (last <= wall + (2 * FurthestAhead))
            return;
        var other = Volatile.Read(ref _otherAtBoot) + SinceBoot();
        if (Math.Abs(other - wall) < FurthestAhead)
            Interlocked.CompareExchange(ref _last, wall, last);
    }

    private static long SinceBoot() => BootClock.Ticks / TimeSpan.TicksPerMicrosecond;

    private long Wall() => (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
}
