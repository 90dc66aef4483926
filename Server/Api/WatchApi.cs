using System.Globalization;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Api;

/// <summary>Every change of a topology as it is made: ordered, once, and complete. Programs that follow a cluster need no polling.</summary>
public static class WatchApi
{
    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/clusters/{cluster}/watch", Watch).WithTags("Revisions").WithSummary("Follow the revisions of a cluster").RequireAuthorization(Roles.Viewer)
            .WithDescription("Streams (text/event-stream) every revision after since or Last-Event-ID, exactly once and in order. An event's id is the revision number. The first event is a bookmark without data.")
            .Produces<WatchedRevision>(StatusCodes.Status200OK, "text/event-stream").WithMetadata(new Streams(typeof(WatchedRevision)));

    private static IResult Watch(string cluster, HttpContext http, LiveClusters live, RevisionStore store, long? since = null)
    {
        if (live.Find(cluster) is not { } there)
            return Problems.NoCluster(cluster);
        var header = http.Request.Headers["Last-Event-ID"].ToString();
        if (header.Length > 0 && !long.TryParse(header, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            return Problems.Invalid("Last-Event-ID must be the number of the last revision that you received.", "/Last-Event-ID", "bad-cursor");
        var last = header.Length > 0 ? long.Parse(header, CultureInfo.InvariantCulture) : since ?? there.Head.Revision.Number;
        if (last < 0 || last > there.Head.Revision.Number)
            return Problems.Invalid($"The newest revision is {there.Head.Revision.Number}.", "/since", "out-of-range");
        return new EventStream<WatchedRevision?>(ending => FollowAsync(there, last, store, ending));
    }

    private static async IAsyncEnumerable<SseItem<WatchedRevision?>> FollowAsync(LiveCluster cluster, long last, RevisionStore store, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return new(null, "bookmark") { EventId = last.ToString(CultureInfo.InvariantCulture) }; // whoever listens knows at once that it does
        var before = last == 0 ? null : (await store.FindAsync(cluster.Head.Id, last, cancellationToken))?.Topology;
        await using var next = cluster.Snapshots.Watch().Next.GetAsyncEnumerator(cancellationToken);
        do
        {
            while (last < cluster.Head.Revision.Number
                && await store.NeighbourAsync(cluster.Head.Id, last, later: true, cancellationToken) is { } number
                && await store.FindAsync(cluster.Head.Id, number, cancellationToken) is { } found)
            {
                var changes = TopologyDiff.Compute(before, found.Topology, cluster.Head.MarksSince(last));
                yield return new(new(found.Info, changes), "revision") { EventId = found.Info.Number.ToString(CultureInfo.InvariantCulture) };
                (last, before) = (found.Info.Number, found.Topology);
            }
        }
        while (await EventsApi.NextAsync(next));
    }
}

/// <param name="Revision">Who saved it, when and why.</param>
/// <param name="Changes">Compared with the previous revision. In the first revision everything is added.</param>
public sealed record WatchedRevision(RevisionInfo Revision, IReadOnlyList<TopologyChange> Changes);
