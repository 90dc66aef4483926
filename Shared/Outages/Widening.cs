namespace ClusterPortal.Shared.Outages;

/// <summary>A node that its clients do not reach gives its group up only later, and its own facts begin with that.</summary>
internal static class Widening
{
    /// <summary>The cluster moves a group sooner. A check that has failed for longer fails for a reason of its observer's.</summary>
    private const long LongestLeadUs = 60_000_000;

    /// <summary>Adds the time before a stop in which an observer's test already failed. It counts as unknown time.</summary>
    public static Gap ByTests(Gap gap, IReadOnlyList<Failure> tests)
    {
        if (gap is not { IsOutage: true, Changes: [{ Key.Signal: Signal.Holds }, ..] })
            return gap;
        var stop = gap.Whole.From.Place;
        var successor = gap.Changes.FirstOrDefault(change => change.Fact.IsArrival)?.Key.Node;
        var first = tests.Where(test => successor == gap.FormerHolder || IsCheckOf(successor, test))
            .Where(test => test.Beginning.To.Place < stop && test.End.To.Place > stop && stop - test.Beginning.From.Place < LongestLeadUs)
            .MinBy(test => test.Beginning.From.Place);
        return first is null ? gap : gap with { Whole = gap.Whole with { From = first.Beginning.From } };
    }

    /// <summary>Of a move, only this counts, because another observer may have a fault of its own.</summary>
    private static bool IsCheckOf(string? successor, Failure test) =>
        test.Key.Node == successor && test.Key.Part.StartsWith(SignalKey.Check, StringComparison.Ordinal);
}
