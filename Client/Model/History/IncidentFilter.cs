using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.History;

/// <summary>Selects the incidents of a list or an export.</summary>
public sealed record IncidentFilter
{
    public const int PageSize = 20;

    /// <summary>The name of a group or virtual service; empty for all.</summary>
    public string Subject { get; init; } = "";

    /// <summary>The past moment that the page shows, as in <see cref="IncidentQuery.At"/>.</summary>
    public DateTimeOffset? At { get; init; }

    public IncidentKind Kind { get; init; }

    /// <summary>Shorter gaps are hidden. A move and an ongoing outage never are.</summary>
    public int ShortestMs { get; init; } = 1_000;

    public int Skip { get; init; }

    public int Take { get; init; } = PageSize;

    /// <param name="all">The subject's incidents, newest first. One that reaches into the range counts as a whole.</param>
    public IncidentSelection Apply(IEnumerable<Incident> all, TimeRange range)
    {
        var inRange = all.Where(one => one.StartedAt < range.To && (one.EndedAt ?? range.To) >= range.From).ToList();
        var ofKind = inRange.FindAll(IsOfKind);
        var matching = ofKind.FindAll(one => !IsBrief(one));
        return new([.. matching.Skip(Skip).Take(Math.Min(Take, HistoryExport.MostRows))])
        {
            Matching = matching.Count,
            Hidden = ofKind.Count - matching.Count,
            Unplanned = inRange.Count(one => !one.Planned),
            Planned = inRange.Count(one => one.Planned),
            Failovers = inRange.Count(IsFailover),
            LongestMs = inRange.Where(one => !one.Planned).Max(one => one.DowntimeMs) ?? 0,
        };
    }

    private static bool IsMove(Incident one) => one.Cause is { Code: OutageCause.Failover } or { MoveCause: not null };

    private static bool IsFailover(Incident one) => IsMove(one) && !one.Planned;

    private bool IsBrief(Incident one) => !IsMove(one) && one.EndedAt is not null && one.DowntimeMs < ShortestMs;

    private bool IsOfKind(Incident one) => Kind switch
    {
        IncidentKind.Unplanned => !one.Planned,
        IncidentKind.Failovers => IsFailover(one),
        IncidentKind.Planned => one.Planned,
        _ => true,
    };
}
