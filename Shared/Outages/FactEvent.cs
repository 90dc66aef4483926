using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Outages;

/// <summary>Facts as they travel and are stored: in events of the kind <see cref="EventKind.SignalChanged"/>.</summary>
public static class FactEvent
{
    /// <summary>The particular with the speaker's clock at the time of the event. A probe's gaps have it too.</summary>
    public const string Clock = "clock";

    /// <summary>The particular with the speaker's latest round trips.</summary>
    public const string RoundTrips = "roundTrips";

    public const string Detail = "detail";

    /// <summary>The particular that marks a fact as told of watched software.</summary>
    public const string Watched = "watched";

    /// <summary>With the longest names, their list stays below the 2,000 characters that the portal takes.</summary>
    public const int MostSubjects = 24;

    public static bool IsFact(string kind) => kind == EventKind.SignalChanged;

    /// <param name="alike">At most <see cref="MostSubjects"/> that differ only in their subject.</param>
    /// <param name="now">By the clock of their brackets.</param>
    public static List<(string Name, string Value)> Particulars(IReadOnlyList<Fact> alike, ClockReading now)
    {
        var first = alike[0];
        List<(string Name, string Value)> particulars =
        [
            ("signal", Word(first.Key.Signal)),
            ("node", first.Key.Node),
            ("subjects", string.Join(' ', alike.Select(fact => fact.Key.Subject))),
            ("former", Word(first.Former)),
            ("value", Word(first.Value)),
            ("toUs", Number(first.To.Us)),
            (Clock, now.ToString()),
        ];
        if (first.Key.Part.Length > 0)
            particulars.Add(("part", first.Key.Part));
        if (first.From is { } from)
            particulars.Add(("fromUs", Number(from.Us)));
        return particulars;
    }

    /// <summary>None if it is another kind of event, or cannot be read.</summary>
    public static IEnumerable<Fact> Read(ClusterEvent e)
    {
        if (!IsFact(e.Kind) || ClockOf(e) is not { } clock || ClockReading.ParseUs(Said("toUs")) is not { } toUs)
            return [];
        if (Parse<Signal>(Said("signal")) is not { } signal || Parse<SignalValue>(Said("value")) is not { } value)
            return [];
        var former = Parse<SignalValue>(Said("former")) ?? value;
        var from = ClockReading.ParseUs(Said("fromUs")) is { } fromUs ? clock.At(Math.Min(fromUs, toUs)) : (ClockReading?)null;
        var keys = Said("subjects").Split(' ').Select(subject => new SignalKey(signal, Said("node"), subject, Said("part")));
        return keys.Select(key => new Fact(key, former, value, from, clock.At(toUs)) { Source = e });

        string Said(string name) => e.Data.GetValueOrDefault(name, "");
    }

    public static ClockReading? ClockOf(ClusterEvent e) => ClockReading.Parse(e.Data.GetValueOrDefault(Clock));

    private static string Number(long us) => us.ToString(CultureInfo.InvariantCulture);

    private static string Word<T>(T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();

    private static T? Parse<T>(string word)
        where T : struct, Enum => Enum.TryParse<T>(word, ignoreCase: true, out var value) && Enum.IsDefined(value) ? value : null;
}
