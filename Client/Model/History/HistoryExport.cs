using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.History;

/// <summary>The Incidents page as CSV, in the reader's language and time zone. The column names are the same in every language.</summary>
public static class HistoryExport
{
    public const int MostRows = 10_000;

    private static readonly string[] IncidentColumns =
    [
        "started", "ended", "downtime_ms", "measured", "planned", "cause", "description", "groups", "services", "preceding_change",
        "downtime_bound", "started_local", "ended_local",
    ];

    private static readonly string[] AvailabilityColumns =
        ["kind", "name", "from", "to", "served_ms", "outage_ms", "unverified_ms", "percent", "from_local", "to_local"];

    public static string Incidents(IEnumerable<Incident> incidents, IStringLocalizer words, DisplayZone zone)
    {
        var rows = incidents.Select(one => new object?[]
        {
            zone.Local(one.StartedAt), one.EndedAt is { } end ? zone.Local(end) : null, one.DowntimeMs, one.Measured, one.Planned,
            words.CauseName(one.Cause), Phrasebook.Tell(one.Cause.Message),
            string.Join(' ', one.Groups), string.Join(' ', one.Services), words.After(one.Change), one.DowntimeBound,
            OnClock(one.StartedAt, zone), OnClock(one.EndedAt, zone),
        });
        return Csv.Write([IncidentColumns, .. rows.Take(MostRows)]);
    }

    public static string Availability(HistoryReport report)
    {
        var zone = report.Range.Zone;
        var rows = report.Availability.SelectMany(row => report.Periods.Zip(row.Periods, (period, time) => new object?[]
        {
            row.Kind == SubjectKind.Group ? "group" : "service", row.Name, zone.Local(period.From), zone.Local(period.To),
            time.ServedMs, time.OutageMs, time.UnverifiedMs, AvailabilityRow.PercentOf(time),
            OnClock(period.From, zone), OnClock(period.To, zone),
        }));
        return Csv.Write([AvailabilityColumns, .. rows.Take(MostRows)]);
    }

    private static DateTime? OnClock(DateTimeOffset? time, DisplayZone zone) => time is { } known ? zone.Local(known).DateTime : null;
}
