using System.Runtime.CompilerServices;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.SignalR;

namespace ClusterPortal.Server.Api;

/// <summary>
/// What the dashboard sees, for programs: streams that begin with what is now and go on with each newer snapshot; a slow reader skips to the newest. By API token
/// alone: a browser sends its cookie with a WebSocket that another site opens.
/// </summary>
[Authorize(Policy = Roles.Viewer, AuthenticationSchemes = ApiTokenAuthentication.SchemeName)]
public sealed class LiveHub(LiveClusters live) : Hub
{
    public const string Path = "/hubs/live";

    private const int MostStreams = 100;

    public override Task OnConnectedAsync()
    {
        Context.Items[Path] = new StrongBox<int>();
        return Task.CompletedTask;
    }

    /// <summary>All clusters, the worst first.</summary>
    public IAsyncEnumerable<IReadOnlyList<ClusterSummary>> Overview(CancellationToken cancellationToken) => FollowAsync(live.WatchOverview(), cancellationToken);

    /// <summary>One cluster, until it is deleted.</summary>
    /// <exception cref="HubException">There is no such cluster.</exception>
    public IAsyncEnumerable<ClusterStatus> Cluster(string name, CancellationToken cancellationToken) =>
        FollowAsync(live.Find(name)?.Snapshots.Watch() ?? throw new HubException($"There is no cluster \"{name}\"."), cancellationToken);

    private async IAsyncEnumerable<T> FollowAsync<T>(Feed<T> feed, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var streams = (StrongBox<int>)Context.Items[Path]!;
        try
        {
            if (Interlocked.Increment(ref streams.Value) > MostStreams)
                throw new HubException($"A connection can have at most {MostStreams} streams. Close one, or open another connection.");
            yield return feed.Now;
            await foreach (var newer in feed.Next.WithCancellation(cancellationToken))
                yield return newer;
        }
        finally
        {
            Interlocked.Decrement(ref streams.Value);
        }
    }
}
