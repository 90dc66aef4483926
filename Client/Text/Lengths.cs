using System.Globalization;

namespace ClusterPortal.Client.Text;

/// <summary>A length of time in the unit that suits it. Client/Shell compiles this file too.</summary>
internal static class Lengths
{
    /// <summary>The key of the unit's text, and the number for its gap <c>n</c>.</summary>
    public static (string Key, string Number) Of(long ms)
    {
        var (key, unit) = ms switch
        {
            < 1_000 => ("Ms", 1.0),
            < 120_000 => ("Downtime_Seconds", 1_000),
            < 7_200_000 => ("Length_Minutes", 60_000),
            < 172_800_000 => ("Length_Hours", 3_600_000),
            _ => ("Length_Days", 86_400_000),
        };
        return (key, (ms / unit).ToString("0.#", CultureInfo.InvariantCulture));
    }
}
