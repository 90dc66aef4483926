namespace ClusterPortal.Shared.Outages;

/// <summary>A node that does not answer its clients hands its group over in good order, so its own facts show only that handover.</summary>
internal static class Widening
{
    /// <summary>The cluster moves a group sooner. A check that has failed for longer fails for a reason of its observer's.</summary>
    private const long LongestLeadUs = 60_000_000;

    /// <summary>Adds the time before a stop in which a client check already failed. It is unknown time: one observer proves nothing.</summary>
    public static Gap ByChecks(Gap gap, IReadOnlyList<Failure> tests)
    {
        if (gap is not { IsOutage: true, Changes: [{ Key.Signal: Signal.Holds }, ..] })
            return gap;
        var stop = gap.Whole.From.Place;
        var first = tests.Where(test => test.Key.Part.StartsWith(SignalKey.Check, StringComparison.Ordinal))
            .Where(test => test.Beginning.To.Place < stop && test.End.To.Place > stop && stop - test.Beginning.From.Place < LongestLeadUs)
            .MinBy(test => test.Beginning.From.Place);
        return first is null ? gap : gap with { Whole = gap.Whole with { From = first.Beginning.From } };
    }
}
