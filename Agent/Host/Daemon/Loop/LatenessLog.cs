using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon.Loop;

/// <summary>How late the loop met its deadlines: what a busy or paused machine does to everything it says. Written by the loop, readable from any thread.</summary>
public sealed class LatenessLog
{
    /// <summary>Upper bounds in milliseconds; above the last one is one bucket more.</summary>
    private static readonly double[] Bounds = [0.1, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000];

    private readonly long[] _counts = new long[Bounds.Length + 1];
    private long _badAt = Instant.Past.Ticks;

    /// <summary>A deadline was missed by more than half a keepalive within the last minute.</summary>
    public bool BadOfLate => LeaseClock.Now - new Instant(Volatile.Read(ref _badAt)) < TimeSpan.FromMinutes(1);

    public IReadOnlyList<LatenessBucket> Buckets =>
        [.. _counts.Select((_, i) => new LatenessBucket(i < Bounds.Length ? Bounds[i] : null, Volatile.Read(ref _counts[i])))];

    public void Met(TimeSpan late, Instant now, TimeSpan keepalive)
    {
        var bucket = 0;
        while (bucket < Bounds.Length && late.TotalMilliseconds > Bounds[bucket])
            bucket++;
        _counts[bucket]++;
        if (late > keepalive / 2)
            Volatile.Write(ref _badAt, now.Ticks);
    }
}
