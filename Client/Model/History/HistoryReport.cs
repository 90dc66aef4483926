using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.History;

/// <summary>All that the Incidents page has read at one time.</summary>
/// <param name="Availability">The longest downtime first.</param>
public sealed record HistoryReport(
    HistoryRange Range, IReadOnlyList<TimeRange> Periods, IReadOnlyList<AvailabilityRow> Availability, IncidentSelection Incidents)
{
    public TimeRange Whole => new(Periods[0].From, Periods[^1].To);

    public static async Task<Answer<HistoryReport>> ReadAsync(
        IPortal portal, ClusterStatus status, HistoryRange range, IncidentFilter filter, DateTimeOffset now)
    {
        var periods = range.Periods(now);
        var incidents = await portal.FindIncidents(status.Cluster.Name, filter, new(periods[0].From, periods[^1].To));
        if (incidents.Value is not { } found)
            return new(null, incidents.Error);
        var subjects = AvailabilityRow.SubjectsOf(status.Topology, filter.Subject);
        var availability = await portal.AvailabilityByPeriod(status.Cluster.Name, subjects, periods);
        return availability.As(rows => new HistoryReport(range, periods, WorstFirst(rows), found));
    }

    private static List<AvailabilityRow> WorstFirst(IEnumerable<AvailabilityRow> rows) =>
        [.. rows.OrderByDescending(row => row.Total.OutageMs).ThenByDescending(row => row.Total.ServedMs)];
}
