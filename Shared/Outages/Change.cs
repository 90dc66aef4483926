namespace ClusterPortal.Shared.Outages;

/// <summary>A fact whose bracket has been placed in time.</summary>
/// <param name="Bracket">Without length if the fact has no beginning.</param>
internal sealed record Change(Fact Fact, Stretch Bracket)
{
    public SignalKey Key => Fact.Key;

    /// <summary>In the order of their ends. A repeated fact counts once.</summary>
    public static List<Change> Place(IEnumerable<Fact> facts, Clocks clocks)
    {
        var distinct = facts.OrderBy(fact => fact.Order).DistinctBy(fact => fact with { Source = null }).ToList();
        var places = PlacesOf(distinct.SelectMany(fact => new[] { fact.From ?? fact.To, fact.To }), clocks);
        var changes = distinct.Select(fact => new Change(fact, new(places[fact.From ?? fact.To], places[fact.To])));
        return [.. changes.OrderBy(change => change.Bracket.To.Place)];
    }

    /// <summary>Two readings of one clock may be placed by different round trips, and must keep their order all the same.</summary>
    private static Dictionary<ClockReading, Moment> PlacesOf(IEnumerable<ClockReading> readings, Clocks clocks)
    {
        var places = new Dictionary<ClockReading, Moment>();
        foreach (var ofOneClock in readings.Distinct().GroupBy(reading => reading.Clock, StringComparer.Ordinal))
        {
            var last = long.MinValue;
            foreach (var reading in ofOneClock.OrderBy(one => one.Us))
            {
                last = Math.Max(last + 1, clocks.Place(reading));
                places[reading] = new(reading, last);
            }
        }

        return places;
    }
}
