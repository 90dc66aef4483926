using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Reads the availability and the outages of a cluster's groups and virtual services.</summary>
public sealed class AvailabilityService(AvailabilityStore store, PrecedingChanges changes, LiveClusters live, TimeProvider time)
{
    /// <param name="only">Empty: all of the topology.</param>
    /// <param name="limit">Of each one's outages.</param>
    /// <param name="from">Null: 30 days before the end.</param>
    /// <param name="to">Null or in the future: now.</param>
    public async Task<Answer<ClusterAvailability>> ReadAsync(string cluster, IReadOnlyList<(SubjectKind Kind, string Name)> only,
        int limit, DateTimeOffset? from, DateTimeOffset? to, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { Head: var head } there)
            return Answers.NoCluster<ClusterAvailability>(cluster);
        if (limit is < 0 or > ClusterAvailability.MostOutages)
        {
            return Answers.Invalid<ClusterAvailability>("/limit", "out-of-range",
                $"limit must be from 0 to {ClusterAvailability.MostOutages} outages.");
        }

        if (from > to)
            return KeptHistory.Backwards<ClusterAvailability>();

        var subjects = only.Count > 0 ? only : SubjectsOf(head.Topology);
        var now = time.GetUtcNow();
        var range = KeptHistory.Between(from, to, now);
        var down = Down(there, now);
        var spans = await SpansAsync(there, subjects, range, cancellationToken);

        // The topology of a past time may have had others.
        var unknown = only.Except(SubjectsOf(head.Topology)).Where(one => to is null || !spans[one].Any());
        if (unknown.FirstOrDefault() is (var kind, { } name))
        {
            return Answers.Not<ClusterAvailability>(Codes.NotFound, kind == SubjectKind.Service
                ? (Sentence)$"Cluster \"{cluster}\" has no virtual service named \"{name}\"."
                : $"Cluster \"{cluster}\" has no group named \"{name}\" with a VIP.");
        }

        var sums = subjects.Select(one => AvailabilitySum.Of(one, [.. spans[one]], range, down.Contains(one))).ToList();
        var preceding = await changes.BeforeAsync(
            head.Id, sums.SelectMany(sum => sum.Outages.Take(limit)).Select(outage => outage.StartedAt), cancellationToken);
        return Answers.Ok(new ClusterAvailability(range.From, range.To,
            sums.ConvertAll(sum => sum with { Outages = [.. sum.Outages.Take(limit).Select(Shown)] })));

        Outage Shown(Outage outage) => outage with
        {
            Cause = WithoutSecrets(outage.Cause, there),
            Change = IncidentService.MayFollowChange(outage.Cause) ? preceding.GetValueOrDefault(outage.StartedAt) : null,
        };
    }

    /// <summary>For each subject, in their order, how each of the periods was spent. The periods are in order.</summary>
    internal async Task<List<IReadOnlyList<ServedTime>>> ByPeriodAsync(LiveCluster cluster,
        IReadOnlyList<(SubjectKind Kind, string Name)> subjects, IReadOnlyList<TimeRange> periods, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var kept = KeptHistory.Between(periods[0].From.AddDays(-1), periods[^1].To.AddDays(1), now); // a gap may cross the edge
        var spans = await SpansAsync(cluster, subjects, kept, cancellationToken);
        var down = Down(cluster, now);
        return [.. subjects.Select(subject => AvailabilitySum.ByPeriod([.. spans[subject]], kept, down.Contains(subject), periods))];
    }

    internal static HashSet<(SubjectKind Kind, string Name)> Down(LiveCluster cluster, DateTimeOffset now) =>
        [.. ClusterView.Of(cluster.Snapshots.Now, now).Clients.Where(one => one.State == ServedState.NotServed)
            .Select(one => one.Subject)];

    /// <summary>A later revision may have marked more as secret.</summary>
    internal static OutageCause WithoutSecrets(OutageCause cause, LiveCluster cluster) =>
        cause with { Message = cluster.Redactor.Clean(cause.Message) };

    private async Task<ILookup<(SubjectKind Kind, string Name), AvailabilitySpan>> SpansAsync(
        LiveCluster cluster, IEnumerable<(SubjectKind Kind, string Name)> subjects, TimeRange range, CancellationToken cancellationToken)
    {
        var stored = await store.ReadAsync(cluster.Head.Id, [.. subjects.Select(Subjects.Of)], range, cancellationToken);
        return OutageSpans.WithNewest(stored, cluster, time.GetUtcNow()).ToLookup(span => span.KindAndName);
    }

    private static List<(SubjectKind Kind, string Name)> SubjectsOf(ClusterTopology topology) =>
    [
        .. topology.Groups.Where(group => group.Resources.Any(r => r is IpResource)).Select(group => (SubjectKind.Group, group.Name)),
        .. topology.VirtualServices.Select(service => (SubjectKind.Service, service.Name)),
    ];
}
