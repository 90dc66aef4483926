using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>A calendar month in this machine's time zone, in which the output shows its times too.</summary>
internal static class MonthOption
{
    public static Option<TimeRange?> Create() =>
        new("--month") { Description = "A month of the last three years, such as 2026-12.", HelpName = "month", CustomParser = Parse };

    /// <summary>The end of a query string; empty without a month.</summary>
    public static string Query(TimeRange? month) =>
        month is null ? "" : FormattableString.Invariant($"&from={month.From.UtcDateTime:O}&to={month.To.UtcDateTime:O}");

    private static TimeRange? Parse(ArgumentResult argument)
    {
        var text = argument.Tokens[0].Value;
        var isMonth = DateTime.TryParseExact(text, "yyyy-MM", CultureInfo.InvariantCulture, DateTimeStyles.None, out var first);
        if (isMonth && first.Year is >= 2000 and < 3000)
            return new(Midnight(first), Midnight(first.AddMonths(1)));
        argument.AddError($"--month takes a year and a month, such as 2026-12, not \"{text}\".");
        return null;
    }

    private static DateTimeOffset Midnight(DateTime day) => new(day, TimeZoneInfo.Local.GetUtcOffset(day));
}
