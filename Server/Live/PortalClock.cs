using System.Security.Cryptography;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Live;

/// <summary>
/// Shows the wall clock's time, but never steps, so that facts can be dated by it. When the wall clock is set, another such clock
/// begins under a new name.
/// </summary>
public sealed class PortalClock(TimeProvider time)
{
    private const long LargestStepUs = 500_000;

    private volatile Start _start = Begin(time);

    internal ClockReading Now
    {
        get
        {
            var start = _start;
            var us = start.Reading.Us + (long)time.GetElapsedTime(start.Timestamp).TotalMicroseconds;
            if (Math.Abs(us - Microseconds.Since1970(time.GetUtcNow())) <= LargestStepUs)
                return start.Reading.At(us);
            start = Begin(time);
            _start = start;
            return start.Reading;
        }
    }

    /// <summary>For a recent time of this portal's wall clock.</summary>
    internal ClockReading At(DateTimeOffset wall)
    {
        var now = Now;
        return now.At(now.Us + (long)(wall - time.GetUtcNow()).TotalMicroseconds);
    }

    private static Start Begin(TimeProvider time)
    {
        var name = ClockReading.PortalPrefix + RandomNumberGenerator.GetHexString(8, lowercase: true);
        return new(new(name, Microseconds.Since1970(time.GetUtcNow())), time.GetTimestamp());
    }

    private sealed record Start(ClockReading Reading, long Timestamp);
}
