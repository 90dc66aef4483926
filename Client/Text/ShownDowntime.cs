using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Text;

internal enum DowntimeForm
{
    Measured,

    /// <summary>Both ends of its range round to the same.</summary>
    Figure,
    Range,
    AtMost,
    AtLeast,

    /// <summary>It was recorded before 0.7.0, without a bound.</summary>
    Estimated,
}

/// <summary>A recorded downtime, and the form in which every page and command shows it. Client/Shell compiles this file too.</summary>
internal sealed record ShownDowntime(long Ms, long? LowMs, bool IsMeasured, string? Bound)
{
    public DowntimeForm Form
    {
        get
        {
            if (Bound == DowntimeBounds.AtLeast)
                return DowntimeForm.AtLeast;
            if (IsMeasured && Bound is null)
                return DowntimeForm.Measured;
            if (LowMs is null)
                return Bound is null ? DowntimeForm.Estimated : DowntimeForm.AtMost;
            if (LowEnd == Lengths.Of(Ms).Number)
                return DowntimeForm.Figure;
            return LowEnd == "0" ? DowntimeForm.AtMost : DowntimeForm.Range;
        }
    }

    /// <value>A number in the unit of <see cref="Ms"/>.</value>
    public string LowEnd => Lengths.LowEnd(LowMs ?? 0, Ms);

    /// <summary>Null: it is unknown.</summary>
    public static ShownDowntime? Of(FailoverStory move) => (move.DowntimeMs ?? move.ClientGapMs) is { } ms
        ? new((long)Math.Round(ms), move.DowntimeLowMs, move.ClientGapMs is not null, move.DowntimeBound)
        : null;

    /// <summary>Null: it is unknown.</summary>
    public static ShownDowntime? Of(Incident incident) =>
        incident.DowntimeMs is { } ms ? new(ms, incident.DowntimeLowMs, incident.Measured, incident.DowntimeBound) : null;

    public static ShownDowntime Of(ShorterDowntime part) => new(part.DowntimeMs, part.DowntimeLowMs, part.Measured, part.DowntimeBound);
}
