using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Turns the outages of a cluster's history into spans, with their causes and timelines.</summary>
internal sealed class OutageSpans(ClusterHistory history, ClusterStatus status)
{
    /// <summary>An outage is in the database by then, with a probe's measurement.</summary>
    private static readonly TimeSpan StoredWithin = TimeSpan.FromSeconds(20);

    private List<Arrival> Arrivals => field ??= history.Arrivals(history.Events.Events.Where(e => e.Kind == EventKind.GroupStarted));

    private MoveFacts Moves => field ??= history.Moves;

    public static IEnumerable<SharedOutage> All(OutageRecord record)
    {
        foreach (var group in record.Topology.Groups.Select(EnabledResources.Of))
        {
            var ofGroup = record.Of(group);
            var services = group.Resources.Any(one => one is DirectorResource) ? IpvsCompiler.ServicesOf(record.Topology, group) : [];
            var sharesAll = services.ToLookup(service => ReferenceEquals(record.Of(group, service), ofGroup));
            List<string> subjects = [Subjects.Group(group.Name), .. sharesAll[true].Select(service => Subjects.Service(service.Name))];
            foreach (var outage in ofGroup)
                yield return new(outage, group, subjects);
            foreach (var service in sharesAll[false])
            {
                foreach (var outage in record.Of(group, service))
                    yield return new(outage, group, [Subjects.Service(service.Name)]);
            }
        }
    }

    /// <summary>Adds the outages that may not be stored yet, so that a list never differs from the status beside it.</summary>
    public static IReadOnlyList<AvailabilitySpan> WithNewest(
        IReadOnlyList<AvailabilitySpan> stored, ClusterHistory history, ClusterStatus status)
    {
        var newest = All(history.Record).Where(one => one.Outage.Lasts || status.At - EndOf(one.Outage) < StoredWithin).ToList();
        if (newest.Count == 0)
            return stored;
        var spans = new OutageSpans(history, status);
        return [.. newest.SelectMany(spans.Of).UnionBy(stored, span => (span.Subject, span.Id))];
    }

    public static IReadOnlyList<AvailabilitySpan> WithNewest(
        IReadOnlyList<AvailabilitySpan> stored, LiveCluster cluster, DateTimeOffset now) =>
        WithNewest(stored, cluster.History, cluster.Snapshots.Now with { At = now });

    /// <summary>One for each of its subjects, as of the status's time.</summary>
    public List<AvailabilitySpan> Of(SharedOutage shared)
    {
        var outage = shared.Outage;
        var move = MoveOf(shared);
        var range = move is { Story.ClientGapMs: 0 } && !outage.Lasts ? DowntimeRange.Measured(0) : outage.DowntimeUntil(status.At);
        var length = TimeSpan.FromMilliseconds(range.Ms ?? 0);
        var end = outage.Lasts || outage.From + length >= status.At ? status.At : outage.From + length;
        var story = move is { WasOnlyPaused: false } ? move.Story : null;
        var cause = OutageCauses.Of(outage, move, shared.Group.Name, history.Events.Events);
        var untimed = story is null && cause.Code == OutageCause.Failover ? UntimedMove(shared) : null;
        if (untimed is not null)
            cause = OutageCauses.WithFault(cause, untimed);
        if (move is not null && ClusterView.Of(status).DrillOf(move.Story) is not null)
            cause = cause with { MoveCause = OperationKind.Drill };
        var span = new AvailabilitySpan(status.Cluster.Id, "", -Math.Max(1, outage.FirstOrder), ServedState.NotServed, end - length, end)
        {
            IsOpen = outage.Lasts,
            Cause = cause,
            IsMeasured = range.IsMeasured,
            DowntimeBound = range.HighMs is null ? DowntimeBounds.AtLeast : range.Bound,
            UnknownMs = (range.Ms ?? 0) - range.LowMs,
            FailoverId = story?.Id ?? untimed?.Id,
            Timeline = story is null ? null : story with { Finished = true, Candidates = CandidatesOf(story) },
        };
        return [.. shared.Subjects.Select(subject => span with { Subject = subject })];
    }

    private static DateTimeOffset EndOf(RecordedOutage outage) => outage.From.AddMilliseconds(outage.Downtime.Ms ?? 0);

    /// <summary>A move does not explain an outage that a service had before it, and that outage must not hide the move.</summary>
    private Arrival? MoveOf(SharedOutage shared)
    {
        var facts = shared.Outage.Facts;
        if (!facts.Any(fact => fact.IsArrival) || Subjects.Parse(facts[0].Key.Subject).Kind == SubjectKind.Service)
            return null;
        var moves = Arrivals.FindAll(one => one.Fact is { } fact && facts.Contains(fact) && one.Story.Cause != OrderCause.FirstStart);
        return moves.Find(one => !MoveCauses.IsPlanned(one.Story.Cause)) ?? moves.FirstOrDefault();
    }

    /// <summary>The move that only the facts tell, as for watched software; null if the outage lasts.</summary>
    private FailoverStory? UntimedMove(SharedOutage shared) =>
        !shared.Outage.Lasts && RecordedFailover.Of(shared.Group, shared.Outage).FindLast(one => one.IsMove) is { } move
            ? Moves.Tell(move)
            : null;

    private IReadOnlyList<CandidateReport> CandidatesOf(FailoverStory story) =>
        status.Failovers.FirstOrDefault(one => one.Id == story.Id && one.Group == story.Group)?.Candidates ?? [];
}
