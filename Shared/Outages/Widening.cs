namespace ClusterPortal.Shared.Outages;

/// <summary>A node that does not answer its clients hands its group over in good order, so its facts show only that.</summary>
internal static class Widening
{
    /// <summary>The cluster moves a group sooner. A check that has failed for longer fails for a reason of its observer's.</summary>
    private const long LongestLeadUs = 60_000_000;

    /// <summary>Adds the time before a stop in which the successor's client check already failed. It counts as unknown time.</summary>
    public static Gap ByChecks(Gap gap, IReadOnlyList<Failure> tests)
    {
        if (gap is not { IsOutage: true, Changes: [{ Key.Signal: Signal.Holds }, ..] })
            return gap;
        var stop = gap.Whole.From.Place;
        var successor = gap.Changes.FirstOrDefault(change => change.Fact.IsArrival)?.Key.Node;
        var first = tests.Where(test => test.Key.Node == successor && test.Key.Part.StartsWith(SignalKey.Check, StringComparison.Ordinal))
            .Where(test => test.Beginning.To.Place < stop && test.End.To.Place > stop && stop - test.Beginning.From.Place < LongestLeadUs)
            .MinBy(test => test.Beginning.From.Place);
        return first is null ? gap : gap with { Whole = gap.Whole with { From = first.Beginning.From } };
    }
}
