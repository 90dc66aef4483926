using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live;

/// <summary>
/// What a portal holds in memory of a cluster's past: the events, which give causes and phases, and the facts, which give downtimes.
/// Immutable: each change answers a new one, or the same when nothing changed.
/// </summary>
internal sealed record ClusterHistory
{
    /// <summary>Those of about a hundred failovers. Older outages are stored already.</summary>
    private const int MostFacts = 1_000;

    private ClusterHistory(ClusterTopology topology) => Record = new([], topology);

    public EventHistory Events { get; private init; } = EventHistory.Empty;

    /// <value>With the gaps of probes, which are events too.</value>
    public EventHistory Facts { get; private init; } = EventHistory.Empty;

    public OutageRecord Record { get; private init; }

    public MoveFacts Moves => new(Record, Events.Events, StoredMoves);

    private IReadOnlyList<AvailabilitySpan> StoredMoves { get; init; } = [];

    public static ClusterHistory Empty(ClusterTopology topology) => new(topology);

    /// <param name="held">How many events it keeps.</param>
    public ClusterHistory With(IReadOnlyList<ClusterEvent> arrived, int held)
    {
        var events = Events.With([.. arrived.Where(e => !FactEvent.IsFact(e.Kind))], held);
        var facts = Facts.With([.. arrived.Where(e => FactEvent.IsFact(e.Kind) || e.Kind == EventKind.ClientGapEnded)],
            Math.Min(held / 2, MostFacts));
        if (!ReferenceEquals(facts, Facts))
            return this with { Events = events, Facts = facts, Record = new(facts.Events, Record.Topology) };
        return ReferenceEquals(events, Events) ? this : this with { Events = events };
    }

    public ClusterHistory With(ClusterTopology topology) => this with { Record = new(Facts.Events, topology) };

    /// <summary>Keeps the outages that supply the downtimes of the newest moves.</summary>
    public ClusterHistory WithStored(IEnumerable<AvailabilitySpan> outages)
    {
        var moves = outages.Where(span => span.FailoverId is not null && span.KindAndName.Kind == SubjectKind.Group);
        return this with { StoredMoves = [.. moves.OrderByDescending(span => span.To).Take(MostFacts)] };
    }

    public ClusterHistory WithoutEvents() => Empty(Record.Topology) with { StoredMoves = StoredMoves };

    /// <summary>Newest first.</summary>
    public List<FailoverStory> Failovers(int most, DateTimeOffset now) =>
        FailoverStories.Tell(Events.Events, Record.Topology, Moves, Microseconds.Since1970(now), most);

    /// <summary>The moves that these starts have ended, oldest first.</summary>
    public List<Arrival> Arrivals(IEnumerable<ClusterEvent> starts) =>
        [.. Arrival.Of([.. starts], Events.Events, Record.Topology, Moves)];
}
