using System.Globalization;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>Formats the values in events.</summary>
internal static class EventField
{
    /// <summary>Milliseconds with one decimal.</summary>
    public static string Ms(TimeSpan time) => time.TotalMilliseconds.ToString("0.0", CultureInfo.InvariantCulture);

    public static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}
