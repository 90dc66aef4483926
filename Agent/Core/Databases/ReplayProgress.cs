using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>Notices a standby that receives its primary's log, and so confirms commits, but does not replay it.</summary>
internal sealed class ReplayProgress(TimeSpan tolerance)
{
    private ulong _applied = ulong.MaxValue;
    private ulong _received;
    private Instant _deadline = Instant.Never;

    public bool StandsStill { get; private set; }

    public void Take(CopyReading reading, Instant now)
    {
        if (reading.Applied != _applied)
        {
            _applied = reading.Applied;
            _received = reading.Position.Offset;
            _deadline = Instant.Never;
        }

        // An idle log can end in half a record, so only the arrival of more starts the clock.
        if (reading.Position.Offset > _received)
            _deadline = Instant.Min(_deadline, now + tolerance);
        StandsStill = reading.IsReplayPaused || now >= _deadline;
    }
}
