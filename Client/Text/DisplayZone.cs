using System.Globalization;

namespace ClusterPortal.Client.Text;

/// <summary>The time zone in which the dashboard shows times. The layout passes it to every component as a cascading value.</summary>
public sealed class DisplayZone
{
    public static readonly DisplayZone Utc = new(TimeZoneInfo.Utc, "UTC");

    private const int MaxOffsetMinutes = 14 * 60;

    private readonly TimeZoneInfo _zone;

    private DisplayZone(TimeZoneInfo zone, string name) => (_zone, Name) = (zone, name);

    /// <summary>Such as <c>Asia/Shanghai</c>.</summary>
    public string Name { get; }

    /// <summary>The browser's zone. If the portal's host does not know its name, its present offset is used for all times.</summary>
    public static DisplayZone Of(string? name, int offsetMinutes)
    {
        if (name is { Length: > 0 and <= 64 } && TimeZoneInfo.TryFindSystemTimeZoneById(name, out var known))
            return new DisplayZone(known, name);
        var offset = TimeSpan.FromMinutes(Math.Clamp(offsetMinutes, -MaxOffsetMinutes, MaxOffsetMinutes));
        var label = Label(offset);
        return new DisplayZone(TimeZoneInfo.CreateCustomTimeZone(label, offset, label, label), label);
    }

    public DateTimeOffset Local(DateTimeOffset at) => TimeZoneInfo.ConvertTime(at, _zone);

    /// <summary>The instant at which clocks in this zone show that time.</summary>
    public DateTimeOffset Instant(DateTime shown)
    {
        var local = DateTime.SpecifyKind(shown, DateTimeKind.Unspecified);
        return new DateTimeOffset(local, _zone.GetUtcOffset(local));
    }

    public string Format(DateTimeOffset at, string format) => Local(at).ToString(format, CultureInfo.InvariantCulture);

    /// <summary>Date, time and offset: <c>2026-11-21 22:03:07 UTC+8</c>.</summary>
    public string Moment(DateTimeOffset at) => $"{Format(at, "yyyy-MM-dd HH:mm:ss")} {Offset(at)}";

    public string Offset(DateTimeOffset at) => Label(Local(at).Offset);

    private static string Label(TimeSpan offset) => offset == TimeSpan.Zero
        ? "UTC"
        : (offset < TimeSpan.Zero ? "UTC-" : "UTC+") + offset.ToString(offset.Minutes == 0 ? "%h" : @"h\:mm", CultureInfo.InvariantCulture);
}
