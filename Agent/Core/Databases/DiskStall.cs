using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>
/// Follows whether a primary waits for its disk while the end of its log stands still. Commits that wait for a standby have been flushed,
/// and so are no stall.
/// </summary>
internal sealed class DiskStall
{
    /// <summary>A slow disk flushes a whole segment of the log in less.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    private Instant _since = Instant.Never;
    private Instant _otherDiskWorksSince = Instant.Never;
    private Instant _takenAt = Instant.Past;

    /// <value>The server may have fallen silent since, as its connections fill up with commits that wait.</value>
    public CopyReading? LastReading { get; private set; }

    public bool HasBegun => _since != Instant.Never;

    public bool IsLasting => HasBegun && _takenAt - _since >= Tolerance;

    /// <param name="reading">Null: the server does not answer, and only its pulse tells.</param>
    /// <param name="otherDiskWorks">A standby that replicates has just written to its disk.</param>
    public void Take(CopyReading? reading, ServerPulse pulse, bool otherDiskWorks, Instant now)
    {
        var standsStill = reading is null
            ? pulse.WaitsForDisk && pulse.SinceLogWritten >= Tolerance
            : reading.WaitsForLog && reading.Position == LastReading?.Position;
        _since = standsStill ? Instant.Min(_since, now) : Instant.Never;
        _otherDiskWorksSince = standsStill && otherDiskWorks ? Instant.Min(_otherDiskWorksSince, now) : Instant.Never;
        _takenAt = now;
        LastReading = reading ?? LastReading;
    }

    /// <summary>Shared storage does not come back for all nodes at once, so the standby's disk must work for a while.</summary>
    /// <param name="timeout">Of the primary's monitor.</param>
    public bool CallsForFailover(TimeSpan timeout) => IsLasting && _takenAt - _since >= timeout
        && _otherDiskWorksSince != Instant.Never && _takenAt - _otherDiskWorksSince >= timeout / 2;
}
