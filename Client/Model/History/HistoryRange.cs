using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.History;

/// <summary>The time that the Incidents page covers. Its days are those of the reader's time zone.</summary>
public sealed record HistoryRange(RangeChoice Choice, DisplayZone Zone)
{
    private const int MostDays = 92;

    /// <summary>For <see cref="RangeChoice.Dates"/>.</summary>
    public DateOnly First { get; init; }

    /// <summary>For <see cref="RangeChoice.Dates"/>; it is part of the range.</summary>
    public DateOnly Last { get; init; }

    /// <summary>One or two days are divided into hours, a quarter of a year into days, and more into months.</summary>
    public bool IsHourly => Choice == RangeChoice.Day || (Choice == RangeChoice.Dates && Last.DayNumber - First.DayNumber < 2);

    private bool IsMonthly => Choice == RangeChoice.Dates && Last.DayNumber - First.DayNumber >= MostDays;

    public DateOnly Today(DateTimeOffset now) => DateOnly.FromDateTime(Zone.Local(now).DateTime);

    public DateOnly OldestDay(DateTimeOffset now) => Today(now).AddDays(-ClusterAvailability.KeptDays);

    public bool IsValid(DateTimeOffset now) =>
        Choice != RangeChoice.Dates || (OldestDay(now) <= First && First <= Last && Last <= Today(now));

    /// <summary>The hours, days or months of a valid range, oldest first. The last one ends now at the latest.</summary>
    public IReadOnlyList<TimeRange> Periods(DateTimeOffset now)
    {
        var edges = Edges(now).ToList();
        return [.. edges.Zip(edges.Skip(1), (from, to) => new TimeRange(from, to < now ? to : now)).Where(period => period.From <= now)];
    }

    public string NameOf(TimeRange period) => Zone.Format(period.From, this switch
    {
        { IsHourly: true } => "MM-dd HH:mm",
        { IsMonthly: true } => "yyyy-MM",
        _ => "yyyy-MM-dd",
    });

    private static IEnumerable<DateTimeOffset> Hours(DateTimeOffset from, DateTimeOffset to)
    {
        for (var hour = from; hour < to; hour = hour.AddHours(1))
            yield return hour;
        yield return to;
    }

    private IEnumerable<DateTimeOffset> Edges(DateTimeOffset now)
    {
        var today = Today(now);
        var thisHour = now.AddTicks(-(Zone.Local(now).Ticks % TimeSpan.TicksPerHour));
        var thisMonth = today.AddDays(1 - today.Day);
        return Choice switch
        {
            RangeChoice.Day => Hours(thisHour.AddHours(-24), thisHour.AddHours(1)),
            RangeChoice.Week => Midnights(today.AddDays(-6), today),
            RangeChoice.Month => Midnights(today.AddDays(1 - ClusterAvailability.Days), today),
            RangeChoice.LastMonth => Midnights(thisMonth.AddMonths(-1), thisMonth.AddDays(-1)),
            _ when IsMonthly => Months(),
            _ when IsHourly => Hours(StartOf(First), StartOf(Last.AddDays(1))),
            _ => Midnights(First, Last),
        };
    }

    private IEnumerable<DateTimeOffset> Midnights(DateOnly first, DateOnly last) =>
        Enumerable.Range(0, last.DayNumber - first.DayNumber + 2).Select(days => StartOf(first.AddDays(days)));

    /// <summary>The first and the last month may be partial.</summary>
    private IEnumerable<DateTimeOffset> Months()
    {
        yield return StartOf(First);
        for (var month = First.AddDays(1 - First.Day).AddMonths(1); month <= Last; month = month.AddMonths(1))
            yield return StartOf(month);
        yield return StartOf(Last.AddDays(1));
    }

    private DateTimeOffset StartOf(DateOnly day) => Zone.Instant(day.ToDateTime(TimeOnly.MinValue));
}
