using System.Collections.Concurrent;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Outages;

/// <summary>
/// The one source of every downtime: the outages that a cluster's facts show. Pure, so the same facts give the same outages in whatever
/// order they arrive. Where a result is wrong, correct the facts or widen the range; a rule that infers does not belong here.
/// docs/dev/architecture.md has the rules.
/// </summary>
public sealed class OutageRecord
{
    /// <summary>Routers and clouds have moved a VIP's traffic within this time, or never will.</summary>
    private const long LongestDeliveryUs = 120_000_000;

    private readonly Lazy<Placed> _placed;
    private readonly ConcurrentDictionary<string, IReadOnlyList<RecordedOutage>> _outages = new(StringComparer.Ordinal);

    /// <param name="events">Facts and the gaps of probes. Others are ignored.</param>
    public OutageRecord(IReadOnlyList<ClusterEvent> events, ClusterTopology topology)
    {
        Topology = topology;
        _placed = new(() => Place(events, topology));
    }

    public ClusterTopology Topology { get; }

    /// <value>The newest value of each signal that a fact names.</value>
    public IReadOnlyDictionary<SignalKey, SignalValue> Present => field ??= _placed.Value.Changes.SelectMany(ofSubject => ofSubject)
        .GroupBy(change => change.Key).ToDictionary(ofSignal => ofSignal.Key, ofSignal => ofSignal.Last().Fact.Value);

    /// <summary>Its facts, oldest first.</summary>
    public IEnumerable<Fact> FactsOf(string subject) => _placed.Value.Changes[subject].Select(change => change.Fact);

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<RecordedOutage> Of(Group group) => _outages.GetOrAdd(Subjects.Group(group.Name), _ => Find(group, service: null));

    /// <summary>Oldest first. A service is down with its group, and also by itself.</summary>
    public IReadOnlyList<RecordedOutage> Of(Group group, VirtualService service)
    {
        var subject = Subjects.Service(service.Name);
        var hasOwn = _placed.Value.Changes.Contains(subject) || _placed.Value.Probed.Contains(subject);
        return hasOwn ? _outages.GetOrAdd(subject, _ => Find(group, subject)) : Of(group);
    }

    private static Placed Place(IReadOnlyList<ClusterEvent> events, ClusterTopology topology)
    {
        var clocks = new Clocks(events);
        var changes = Change.Place(events.SelectMany(FactEvent.Read), clocks);
        var probed = ProbedGap.Of(events, topology, clocks);
        return new(clocks, changes.ToLookup(one => one.Key.Subject, StringComparer.Ordinal),
            probed.ToLookup(one => one.Subject, StringComparer.Ordinal));
    }

    /// <summary>Only an answer shows that a router or a cloud has begun to send clients to the new holder.</summary>
    private static Gap UntilAnswered(Gap gap, List<Change> changes)
    {
        if (!gap.Changes.Any(change => change.Fact.IsArrival) || gap.Whole.To == Moment.Never)
            return gap;
        var answer = changes.Find(change => change.Fact is { Key.Signal: Signal.Answers, Value: SignalValue.Good }
            && change.Bracket.To.Place - gap.Whole.To.Place is >= 0 and < LongestDeliveryUs);
        return answer is null ? gap with { IsBounded = false } : gap with { Whole = gap.Whole with { To = answer.Bracket.To } };
    }

    /// <summary>What one side of a split has seen counts only if the holder's service was in doubt too, as behind a silent port.</summary>
    private static bool IsConfirmed(Failure shown, List<Gap> gaps) =>
        !StatusFact.WasOneSided(shown.Changes[0].Fact) || gaps.Exists(gap => gap.Whole.Overlaps(shown.Whole));

    /// <param name="service">Its subject; null for the group's VIPs.</param>
    private List<RecordedOutage> Find(Group group, string? service)
    {
        var (clocks, all, _) = _placed.Value;
        var ofGroup = all[Subjects.Group(group.Name)].Where(change => service is null || change.Key.Part != SignalKey.OnlyVips);
        var changes = ofGroup.Concat(all[service ?? ""]).OrderBy(one => one.Bracket.To.Place).ToList();
        var tests = Failure.Of(changes, Signal.Answers);
        var gaps = HolderGaps.Of(changes, clocks).ConvertAll(gap => Widening.ByTests(Narrowing.ByChecks(gap, tests), tests));
        if (!group.OnEveryMember && group.DeliveredVips().Any())
            gaps = gaps.ConvertAll(gap => UntilAnswered(gap, changes));
        var shown = Failure.Of(changes, Signal.Served).Where(outage => IsConfirmed(outage, gaps))
            .Select(outage => Narrowing.OfStatus(outage, tests, gaps).AsGap());
        var joined = Gap.Joined([.. gaps, .. shown]);
        var outages = new OutageSizes(clocks).Of(joined, ProbedOf(group, service, joined));
        outages.RemoveAll(outage => IsBeforeFirstService(outage, changes));
        return outages;
    }

    /// <summary>A probe at one of a group's services also measures the outages of the group as a whole.</summary>
    private List<ProbedGap> ProbedOf(Group group, string? service, List<Gap> gaps)
    {
        var probed = _placed.Value.Probed;
        var own = probed[Subjects.Group(group.Name)].Concat(probed[service ?? ""]);
        if (service is not null || probed.Count == 0)
            return [.. own];
        var ofServices = IpvsCompiler.ServicesOf(Topology, group).SelectMany(one => probed[Subjects.Service(one.Name)]);
        return [.. own, .. ofServices.Where(one => gaps.Exists(gap => gap.IsOutage && gap.Whole.Overlaps(one.Length)))];
    }

    /// <summary>While a new cluster warms up, a probe may lose requests that no client has sent yet.</summary>
    private static bool IsBeforeFirstService(RecordedOutage outage, List<Change> changes)
    {
        if (outage.Facts.Count > 0 || changes.Find(change => change.Fact is { Key.Signal: Signal.Holds }) is not { } first)
            return false;
        var warmUs = first.Bracket.To.Place + (long)RecentService.WarmUp.TotalMicroseconds;
        return first.Fact is { IsArrival: true, From: not null } && (outage.From - DateTimeOffset.UnixEpoch).TotalMicroseconds < warmUs;
    }

    private sealed record Placed(Clocks Clocks, ILookup<string, Change> Changes, ILookup<string, ProbedGap> Probed);
}
