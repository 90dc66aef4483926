namespace ClusterPortal.Shared.Outages;

/// <summary>
/// Narrows a wide bracket by another signal's that overlaps it. Signals that did not fail narrow nothing, because ping survives a dead
/// proxy. Nor does a test that failed later than a monitor: the group's stop would explain that.
/// </summary>
internal static class Narrowing
{
    /// <summary>A client check that fails before the monitor does has seen the same fault, and dates it better.</summary>
    public static Gap ByChecks(Gap gap, IReadOnlyList<Failure> tests)
    {
        if (gap is not { IsOutage: true, IsBounded: true, Changes: [{ Key.Signal: Signal.Works } noticed, ..] })
            return gap;
        var first = tests.Where(test => test.Key.Part.StartsWith(SignalKey.Check, StringComparison.Ordinal))
            .Where(test => test.Beginning.Overlaps(noticed.Bracket) && test.Beginning.To.Place < noticed.Bracket.To.Place)
            .Where(test => test.End.To.Place > noticed.Bracket.To.Place)
            .MinBy(test => test.Beginning.To.Place);
        if (first is null)
            return gap;
        var whole = gap.Whole with { From = Moment.Later(gap.Whole.From, first.Beginning.From) };
        var seen = new Stretch(first.Beginning.To, noticed.Bracket.To).Within(whole);
        return gap with { Whole = whole, Down = Gap.Union([seen, .. gap.Down]) };
    }

    /// <summary>The status is patient, and learns late of both ends. Its observers and the holders know them better.</summary>
    public static Failure OfStatus(Failure outage, IReadOnlyList<Failure> tests, IReadOnlyList<Gap> gaps)
    {
        // A test fails once it does for all its observers, and an outage lasts while any test fails.
        var byTest = tests.Where(test => test.Whole.Overlaps(outage.Whole)).GroupBy(test => test.Key.Part, StringComparer.Ordinal).ToList();
        var beginnings = byTest.Select(alike => LastToBegin(alike, outage.Beginning)).OfType<Failure>();
        var ends = byTest.Select(alike => FirstToEnd(alike, outage.End)).OfType<Failure>();
        var earliest = beginnings.MinBy(test => test.Beginning.To.Place);
        var beginning = earliest is null ? outage.Beginning : BeginningBy(earliest, outage.Beginning);
        var end = ends.MaxBy(test => test.End.From.Place)?.End ?? outage.End;
        if (gaps.FirstOrDefault(gap => gap.Beginning.Overlaps(beginning)) is { } first)
            beginning = beginning.Within(first.Beginning);
        if (gaps.LastOrDefault(gap => gap.End.Overlaps(end)) is { } last)
            end = end.Within(last.End);
        return outage with { Beginning = beginning, End = end };
    }

    /// <summary>A former owner's very first test may miss. That does not show that the VIP was served until then.</summary>
    private static Stretch BeginningBy(Failure test, Stretch shown) =>
        test.Changes[0].Fact.From is null ? test.Beginning with { From = shown.From } : test.Beginning;

    private static Failure? LastToBegin(IEnumerable<Failure> ofOneTest, Stretch bracket) =>
        ofOneTest.Where(test => test.Beginning.Overlaps(bracket)).MaxBy(test => test.Beginning.To.Place);

    private static Failure? FirstToEnd(IEnumerable<Failure> ofOneTest, Stretch bracket) =>
        ofOneTest.Where(test => test.HasRecovered && test.End.Overlaps(bracket)).MinBy(test => test.End.To.Place);
}
