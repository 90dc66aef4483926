using System.Globalization;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Api;

/// <summary>The history, by page or as a stream.</summary>
public static class EventsApi
{
    private const int StreamBatch = 500;

    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/clusters/{cluster}/events", Events).WithTags("Events").WithSummary("List events, newest first").RequireAuthorization(Roles.Viewer)
            .WithDescription("With Accept: text/event-stream, streams matching events as they are stored, starting now or after Last-Event-ID.")
            .Produces<EventPage>().WithMetadata(new Streams(typeof(ClusterEvent)));

    private static async Task<IResult> Events(
        string cluster, HttpContext http, LiveClusters live, EventStore store,
        string? node = null, string? kind = null, string? severity = null, string? cursor = null, int limit = 200, DateTimeOffset? at = null,
        DateTimeOffset? notBefore = null)
    {
        if (live.Find(cluster) is not { } there)
            return Problems.NoCluster(cluster);
        if (cursor is { Length: > 0 } && !EventCursor.TryParse(cursor, out _))
            return Problems.Invalid("The cursor is not valid. Pass it exactly as the previous page returned it.", "/cursor", "bad-cursor");
        if (limit is < 1 or > EventStore.MaxPage)
            return Problems.Invalid($"limit must be from 1 to {EventStore.MaxPage}.", "/limit", "out-of-range");
        var least = EventSeverity.Debug;
        if (severity is not null && !(Enum.TryParse(severity, ignoreCase: true, out least) && Enum.IsDefined(least)))
            return Problems.Invalid($"\"{severity}\" is not a valid severity. Use debug, info, warning or error.", "/severity", "unknown-severity");
        if (http.Request.Headers.Accept.ToString().Contains("text/event-stream", StringComparison.OrdinalIgnoreCase))
            return await StreamAsync(there, e => (node is null || e.Node == node) && (kind is null || e.Kind == kind) && e.Severity >= least, http, store);
        var query = new EventQuery(node, kind, severity is null ? null : least, cursor, limit, at) { Since = notBefore };
        return TypedResults.Ok(there.WithoutSecrets(await store.PageAsync(there.Head.Id, there.Head.Name, query, http.RequestAborted)));
    }

    private static async Task<IResult> StreamAsync(LiveCluster cluster, Func<ClusterEvent, bool> wanted, HttpContext http, EventStore store)
    {
        var header = http.Request.Headers["Last-Event-ID"].ToString();
        if (header.Length > 0 && !long.TryParse(header, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            return Problems.Invalid("Last-Event-ID must be the id of the last event that you received.", "/Last-Event-ID", "bad-cursor");
        var last = header.Length > 0 ? long.Parse(header, CultureInfo.InvariantCulture) : await store.LastIdAsync(cluster.Head.Id, http.RequestAborted);
        return new EventStream<ClusterEvent>(ending => FollowAsync(cluster, wanted, last, store, ending));
    }

    /// <summary>By id, which rises in the order of storing: late events of a node that was cut off come, too. Every snapshot may mean new ones.</summary>
    private static async IAsyncEnumerable<SseItem<ClusterEvent>> FollowAsync(LiveCluster cluster, Func<ClusterEvent, bool> wanted, long last, EventStore store, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var feed = cluster.Snapshots.Watch();
        await using var next = feed.Next.GetAsyncEnumerator(cancellationToken);
        var newest = feed.Now;
        while (!cancellationToken.IsCancellationRequested)
        {
            if (newest.RecentEvents.Any(e => e.Id > last) || newest.Version == feed.Now.Version)
            {
                IReadOnlyList<ClusterEvent> batch;
                do
                {
                    batch = await store.AfterAsync(cluster.Head.Id, cluster.Head.Name, last, StreamBatch, cancellationToken);
                    foreach (var e in batch)
                    {
                        last = e.Id;
                        if (wanted(e))
                            yield return new(e, e.Kind) { EventId = e.Id.ToString(CultureInfo.InvariantCulture) };
                    }
                }
                while (batch.Count == StreamBatch);
            }

            if (!await NextAsync(next))
                yield break;
            newest = next.Current;
        }
    }

    /// <summary>False: the stream is over.</summary>
    internal static async Task<bool> NextAsync(IAsyncEnumerator<ClusterStatus> next)
    {
        try
        {
            return await next.MoveNextAsync();
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
