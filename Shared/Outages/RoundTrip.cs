using System.Globalization;

namespace ClusterPortal.Shared.Outages;

/// <summary>Another clock showed a reading between two readings of the own one. That relates the two, with a known error.</summary>
public readonly record struct RoundTrip(long AskedUs, ClockReading Answer, long AnsweredUs)
{
    /// <summary>Leaves out what cannot be read.</summary>
    public static IEnumerable<RoundTrip> ParseAll(string? text)
    {
        foreach (var entry in text?.Split(' ') ?? [])
        {
            if (entry.Split('/') is not [var first, var second, var third] || ClockReading.Parse(second) is not { } answer)
                continue;
            if (ClockReading.ParseUs(first) is { } asked && ClockReading.ParseUs(third) is { } answered && asked <= answered)
                yield return new(asked, answer, answered);
        }
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{AskedUs}/{Answer}/{AnsweredUs}");
}
