using System.Globalization;
using ClusterPortal.Client.Model.History;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Live;

/// <summary>A range that ends now, cut into equal periods.</summary>
/// <param name="Name">The key of its text.</param>
public sealed record UptimeRange(string Name, int Count, TimeSpan Period)
{
    public static readonly UptimeRange Hour = new("Uptime_Hour", 60, TimeSpan.FromMinutes(1));
    public static readonly UptimeRange Day = new("Uptime_Day", 96, TimeSpan.FromMinutes(15));
    public static readonly UptimeRange Month = new("Uptime_Month", ClusterAvailability.Days, TimeSpan.FromDays(1));

    /// <summary>For the list of clusters, which shows no incidents. Counting them doubles the cost of each row.</summary>
    public static readonly UptimeRange BareMonth = Month with { CountsIncidents = false };

    public bool CountsIncidents { get; private init; } = true;

    public IReadOnlyList<TimeRange> Until(DateTimeOffset end) =>
        [.. Enumerable.Range(-Count, Count).Select(i => new TimeRange(end + (i * Period), end + ((i + 1) * Period)))];
}

public sealed record UptimePeriod(TimeRange Range, ServedTime Time);

/// <summary>What the clients of a cluster got. Each value is that of the service or group that fared worst.</summary>
public sealed record Uptime(IReadOnlyList<UptimePeriod> Periods, ServedTime Total)
{
    public static readonly Uptime Unread = new([], new(0, 0, 0));

    /// <summary>In less than an hour, one short outage would give a misleading percentage.</summary>
    private const long LeastForPercentMs = 3_600_000;

    /// <value>The unplanned ones of the last 30 days.</value>
    public int Incidents { get; init; }

    public bool HasFailed { get; init; }

    public bool IsMeasured => AvailabilityRow.PercentOf(Total) is not null;

    public bool HasPercent => IsMeasured && (Total.OutageMs == 0 || Total.ServedMs + Total.OutageMs >= LeastForPercentMs);

    public string Percent => (AvailabilityRow.PercentOf(Total) ?? 0).ToString("0.###", CultureInfo.InvariantCulture);

    public static Uptime Of(IReadOnlyList<TimeRange> periods, IReadOnlyList<AvailabilityRow> rows)
    {
        var worst = periods.Select((period, i) => new UptimePeriod(period, Worst(rows.Select(row => row.Periods[i]))));
        return new([.. worst], Worst(rows.Select(row => row.Total)));
    }

    private static ServedTime Worst(IEnumerable<ServedTime> times) =>
        times.DefaultIfEmpty(new(0, 0, 0)).MaxBy(time => (time.OutageMs, time.ServedMs, time.UnverifiedMs))!;
}
