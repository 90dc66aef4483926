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

    private long _last;

    /// <summary>The last reading heard, if it showed this clock to be far ahead. Its node may be gone when NTP steps the wall clock.</summary>
    private long _heardBehind = long.MaxValue;

    /// <summary>A reading above every earlier one.</summary>
    public long Next()
    {
        var wall = Wall();
        if (wall > Volatile.Read(ref _heardBehind) - FurthestAhead)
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
        if (reading > wall - FurthestAhead)
            LeaveFuture(wall);
        Volatile.Write(ref _heardBehind, Current > reading + (2 * FurthestAhead) ? reading : long.MaxValue);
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
        if (last > wall + (2 * FurthestAhead))
            Interlocked.CompareExchange(ref _last, wall, last);
    }

    private long Wall() => (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
}
