using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Outages;

/// <summary>What clients have lost lies between these ends. Every reader of a downtime gets its fields from here.</summary>
/// <param name="HighMs">Null: nothing bounds it.</param>
/// <param name="IsMeasured">A probe timed it.</param>
public readonly record struct DowntimeRange(long LowMs, long? HighMs, bool IsMeasured = false)
{
    /// <value>The one figure that availability counts; null if all that is known is "at least nothing".</value>
    public long? Ms => HighMs ?? (LowMs > 0 ? LowMs : null);

    /// <value>What <see cref="Ms"/> is, as one of <see cref="DowntimeBounds"/>; null if it is exact or unknown.</value>
    public string? Bound => this switch
    {
        { Ms: null } => null,
        { HighMs: null } => DowntimeBounds.AtLeast,
        _ => HighMs == LowMs ? null : DowntimeBounds.AtMost,
    };

    public static DowntimeRange Measured(double ms) => new((long)Math.Round(ms), (long)Math.Round(ms), IsMeasured: true);

    public FailoverStory AddTo(FailoverStory story) => story with
    {
        DowntimeMs = story.ClientGapMs ?? Ms,
        DowntimeBound = Bound,
        DowntimeLowMs = Ms is null ? null : LowMs,
        DowntimeHighMs = HighMs,
    };
}
