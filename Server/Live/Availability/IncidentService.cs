using System.Globalization;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Reads a cluster's incidents in pages.</summary>
public sealed class IncidentService(AvailabilityStore store, PrecedingChanges changes, LiveClusters live, TimeProvider time)
{
    public async Task<Answer<IncidentPage>> ReadAsync(string cluster, IncidentQuery query, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<IncidentPage>(cluster);
        if (query.Limit is < 1 or > IncidentQuery.MostLimit)
            return Answers.Invalid<IncidentPage>("/limit", "out-of-range",
                $"limit must be from 1 to {IncidentQuery.MostLimit} incidents.");
        if (query.From > query.At)
            return KeptHistory.Backwards<IncidentPage>();
        var before = long.MaxValue;
        if (query.Cursor is { Length: > 0 } cursor && !long.TryParse(cursor, CultureInfo.InvariantCulture, out before))
            return Answers.Invalid<IncidentPage>("/cursor", "out-of-range", $"cursor must come from the previous page of incidents.");
        return Answers.Ok(await PageAsync(there, query, before, cancellationToken));
    }

    /// <summary>A pause of the network has ended by itself, so undoing a change would mend nothing.</summary>
    internal static bool MayFollowChange(OutageCause cause) => cause.Code != EventKind.NetworkPaused;

    /// <summary>Those of a range, newest first. Pass those that a user gets through <see cref="ExplainAsync"/>.</summary>
    /// <param name="subject">The name of a group or virtual service; empty for all.</param>
    /// <param name="at">Only what had happened by then; null: all.</param>
    internal async Task<List<Incident>> ListAsync(
        LiveCluster cluster, string subject, TimeRange range, DateTimeOffset? at, CancellationToken cancellationToken)
    {
        // Gaps that are cut off at a past moment would be joined differently, so they are joined first.
        var all = Incidents.Shared(await OfEachSubjectAsync(cluster, subject, range, at, cancellationToken));
        return all.ConvertAll(one => one.EndedAt >= at ? one with { EndedAt = null } : one);
    }

    /// <summary>Those that reach into a range, each with all its downtime, and others near it.</summary>
    internal Task<List<Incident>> AroundAsync(
        LiveCluster cluster, string subject, TimeRange range, DateTimeOffset? at, CancellationToken cancellationToken) =>
        ListAsync(cluster, subject, KeptHistory.Around(range, time.GetUtcNow()), at, cancellationToken);

    /// <summary>The incidents of each group and service, before those that began together are joined.</summary>
    internal async Task<List<Incident>> OfEachSubjectAsync(
        LiveCluster cluster, string subject, TimeRange range, DateTimeOffset? at, CancellationToken cancellationToken)
    {
        var stored = await store.OutagesAsync(cluster.Head.Id, range, cancellationToken);
        var spans = OutageSpans.WithNewest(stored, cluster, time.GetUtcNow());
        var until = at < range.To ? at.Value : range.To;
        var down = AvailabilityService.Down(cluster, time.GetUtcNow());
        return [.. spans.GroupBy(span => span.KindAndName)
            .Where(own => subject.Length == 0 || own.Key.Name == subject)
            .SelectMany(own => Incidents.Of(own.Key, CountedSpans.Of([.. own], range, down.Contains(own.Key)), range.To, until))
            .Where(one => one.StartedAt < until)];
    }

    /// <summary>Adds the change that preceded each, and masks secrets.</summary>
    internal async Task<IReadOnlyList<Incident>> ExplainAsync(
        LiveCluster cluster, IReadOnlyList<Incident> incidents, CancellationToken cancellationToken)
    {
        var preceding = await changes.BeforeAsync(cluster.Head.Id, incidents.Select(one => one.StartedAt), cancellationToken);
        return [.. incidents.Select(one => one with
        {
            Cause = AvailabilityService.WithoutSecrets(one.Cause, cluster),
            Change = MayFollowChange(one.Cause) ? preceding.GetValueOrDefault(one.StartedAt) : null,
        })];
    }

    private async Task<IncidentPage> PageAsync(LiveCluster cluster, IncidentQuery query, long before, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var asked = KeptHistory.Between(query.From, query.At, now);
        var read = asked with { To = KeptHistory.Around(asked, now).To };

        // The report of a period shows its last incident whole. Only a view of a past moment knows nothing of what came later.
        var knownAt = query.From is null ? query.At : null;
        var all = await ListAsync(cluster, query.Subject ?? "", read, knownAt, cancellationToken);
        all.RemoveAll(one => one.StartedAt >= query.At);
        var rest = all.FindAll(one => one.Planned == (query.Planned ?? one.Planned) && Incidents.Place(one) < before);
        var page = await ExplainAsync(cluster, [.. rest.Take(query.Limit)], cancellationToken);
        var cursor = rest.Count > page.Count ? Incidents.Place(page[^1]).ToString(CultureInfo.InvariantCulture) : null;
        return new(page, cursor, all.Count(one => !one.Planned), all.Count(one => one.Planned));
    }
}
