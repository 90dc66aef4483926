using System.Globalization;

namespace ClusterPortal.Client.Text;

/// <summary>A length of time in the unit that suits it. Client/Shell compiles this file too.</summary>
internal static class Lengths
{
    /// <summary>The key of the unit's text, and the number for its gap <c>n</c>.</summary>
    public static (string Key, string Number) Of(long ms) => (UnitOf(ms).Key, Number(ms, UnitOf(ms).Ms));

    /// <summary>The low end of a range as a number in the unit of its high end, such as the 1 of "1 to 2.5 s".</summary>
    public static string LowEnd(long lowMs, long highMs) => Number(lowMs, UnitOf(highMs).Ms);

    private static string Number(long ms, double unitMs) => (ms / unitMs).ToString("0.#", CultureInfo.InvariantCulture);

    private static (string Key, double Ms) UnitOf(long ms) => ms switch
    {
        < 1_000 => ("Ms", 1),
        < 120_000 => ("Downtime_Seconds", 1_000),
        < 7_200_000 => ("Length_Minutes", 60_000),
        < 172_800_000 => ("Length_Hours", 3_600_000),
        _ => ("Length_Days", 86_400_000),
    };
}
