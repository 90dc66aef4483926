using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>Relates the starts that events report to the <see cref="FailoverList"/>, which has their nodes and downtimes.</summary>
/// <param name="events">Oldest first.</param>
/// <param name="stored">For moves whose facts are no longer held, or that are older than facts.</param>
internal sealed class MoveFacts(OutageRecord record, IReadOnlyList<ClusterEvent> events, IReadOnlyList<AvailabilitySpan> stored)
{
    /// <summary>An agent tells a start and its fact together. If that fact is lost, the portal tells it a little later.</summary>
    private const long TogetherMicroseconds = 10_000_000;

    private readonly FailoverList _list = new(record, events);

    private readonly ILookup<string, AvailabilitySpan> _stored = stored.ToLookup(span => span.Subject, StringComparer.Ordinal);

    /// <value>The failovers in which a group has changed its node. Ours leave the list when their events do.</value>
    public IEnumerable<RecordedFailover> Moves => _list.All.Where(failover =>
        failover.IsMove && (failover.IsWatched || events.Count == 0 || failover.Arrival!.Order >= events[0].Order));

    private ILookup<Fact?, RecordedFailover> ByArrival => field ??= _list.All.ToLookup(failover => failover.Arrival);

    /// <summary>The fact that tells the same as a group's start; null if none has arrived.</summary>
    public Fact? ArrivalOf(ClusterEvent started)
    {
        var ofGroup = record.FactsOf(Subjects.Group(started.Said("group") ?? ""));
        var arrivals = ofGroup.Where(fact => fact.IsArrival && fact.Key.Node == started.Node);
        return arrivals.Where(fact => Distance(fact) < TogetherMicroseconds).MinBy(Distance);

        double Distance(Fact fact) => Math.Abs((double)fact.Order - started.Order);
    }

    /// <summary>Null: there is no start yet, it has ended no outage, or its facts are not held.</summary>
    public RecordedFailover? FailoverOf(ClusterEvent? started) =>
        started is not null && ArrivalOf(started) is { } arrival ? ByArrival[arrival].FirstOrDefault() : null;

    /// <summary>The events tell a move that the facts show not to be one.</summary>
    public bool Refute(Scene scene) => FailoverOf(scene.Started) is null && (IsMisordered(scene) || IsFutile(scene));

    /// <summary>The failover to tell in the place of a scene that mixes the events of several moves; null: the scene holds.</summary>
    public RecordedFailover? Overruling(Scene scene) =>
        FailoverOf(scene.Started) is { From: { } from } failover && (from != scene.Move.From || IsMisordered(scene)) ? failover : null;

    /// <summary>Without a timeline.</summary>
    public FailoverStory Tell(RecordedFailover failover) =>
        _list.Tell(failover, failover.Arrival?.Source?.Id ?? 0) with { Finished = true };

    /// <summary>The move that this start has ended, if any. Adding a resource just after a move reports a start too.</summary>
    public RecordedFailover? MoveOf(ClusterEvent started)
    {
        if (FailoverOf(started) is not { IsMove: true, Arrival: { } arrival } move)
            return null;
        var starts = events.Where(e => e.Is(EventKind.GroupStarted, "group", move.Group.Name) && e.Node == started.Node).Append(started);
        return starts.MinBy(e => Math.Abs((double)e.Order - arrival.Order))!.Id == started.Id ? move : null;
    }

    /// <summary>A move of watched software is known from the later of its departure and its arrival, so only that fact tells it.</summary>
    public IEnumerable<EndedMove> WatchedMovesEndedBy(IReadOnlySet<long> factIds) => EndedMove.InTurn(
        from move in Moves
        where move.IsWatched && move.Facts.Where(fact => fact.MovesWatchedVip).Max(fact => fact.Source?.Id) is { } last
            && factIds.Contains(last)
        let story = Tell(move)
        select new EndedMove(story.Id, story));

    /// <summary>The facts of a start may still be on their way.</summary>
    public bool MayFollow(Scene scene) =>
        scene.Trouble.Cause != OrderCause.FirstStart && record.FactsOf(Subjects.Group(scene.Group.Name)).Any();

    /// <summary>Gives a move the downtime of the outage that it ended. A move has none of its own.</summary>
    public FailoverStory WithDowntime(FailoverStory story, Scene scene)
    {
        if (story.ClientGapMs is { } measured)
            return DowntimeRange.Measured(measured).AddTo(story);
        if (scene.Departure.Events.Exists(e => e.Is(EventKind.MigrationDone, "group", scene.Group.Name)))
            return story; // only the hypervisor knows for how long the machine was paused
        if (FailoverOf(scene.Started) is { Outage: var outage })
            return outage.Lasts ? story : outage.Downtime.AddTo(story);
        var span = _stored[Subjects.Group(story.Group)].FirstOrDefault(one => one.FailoverId == story.Id);
        return span is null ? story : AsStored(story, span);
    }

    /// <summary>A wrong wall clock has sorted a start before this move that did not precede it.</summary>
    private bool IsMisordered(Scene scene)
    {
        var previous = scene.History.ElementAtOrDefault(scene.Move.Floor - 1);
        if (previous?.Kind != EventKind.GroupStarted || ArrivalOf(previous) is not { } floor)
            return false;
        var arrivals = record.FactsOf(floor.Key.Subject).Where(fact => fact.IsArrival).ToList();
        var place = arrivals.IndexOf(floor);
        if (scene.Started is { } started)
            return ArrivalOf(started) is { } own && arrivals.IndexOf(own) < place;
        return arrivals.Skip(place + 1).Any(later => floor.Order - later.Order > TogetherMicroseconds);
    }

    private bool IsFutile(Scene scene) => scene.Started is { } started && ArrivalOf(started) is { } arrival && _list.IsFutile(arrival);

    private static FailoverStory AsStored(FailoverStory story, AvailabilitySpan span)
    {
        if (span.Range is { } range)
            return range.AddTo(story);
        var isKnown = span.IsMeasured || span.Length > TimeSpan.Zero;
        return isKnown ? story with { DowntimeMs = span.Length.TotalMilliseconds, DowntimeBound = span.DowntimeBound } : story;
    }
}
