using System.Globalization;

namespace ClusterPortal.Shared.Outages;

/// <summary>A moment by a clock that never steps: that of one boot of a node, or of one portal. See <see cref="Clocks"/>.</summary>
/// <param name="Us">Microseconds. A portal's clock counts them from 1970.</param>
public readonly record struct ClockReading(string Clock, long Us)
{
    public const string PortalPrefix = "portal-";

    /// <summary>About 3,000 years. Sums of such readings cannot overflow.</summary>
    private const long MostUs = 100_000_000_000_000_000;

    private const int LongestName = 32;

    public bool IsPortals => Clock.StartsWith(PortalPrefix, StringComparison.Ordinal);

    /// <summary>Null: it is not what <see cref="ToString"/> writes.</summary>
    public static ClockReading? Parse(string? text)
    {
        if (text?.Split('@') is not [{ Length: > 0 and <= LongestName } clock, var number] || ParseUs(number) is not { } us)
            return null;
        return clock.All(c => char.IsAsciiLetterOrDigit(c) || c == '-') ? new(clock, us) : null;
    }

    public static long? ParseUs(string? text)
    {
        var isNumber = long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var us);
        return isNumber && us is > -MostUs and < MostUs ? us : null;
    }

    public ClockReading At(long us) => this with { Us = us };

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Clock}@{Us}");
}
