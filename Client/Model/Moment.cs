using System.Globalization;
using ClusterPortal.Client.Text;

namespace ClusterPortal.Client.Model;

/// <summary>A moment of the past in a page's address: <c>?at=2026-12-18T02:41:19.500Z</c>.</summary>
public static class Moment
{
    public const string Parameter = "at";

    /// <summary>Null where there is none, or nothing that could be read: the page then shows what is now.</summary>
    public static DateTimeOffset? Read(string? text) =>
        DateTimeOffset.TryParse(
            text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out var at)
        && at.Year is >= 1970 and < 9999 ? at : null; // near the ends of the calendar, a step or a time zone would overflow

    public static string Write(DateTimeOffset at) => Ages.Machine(at);

    /// <summary>The address with that moment; null: without one.</summary>
    public static string In(string address, DateTimeOffset? at) =>
        at is { } moment ? $"{address}?{Parameter}={Uri.EscapeDataString(Write(moment))}" : address;
}
