using System.Runtime.CompilerServices;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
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
[FiltersClusters]
public sealed class LiveHub(LiveClusters live, Refusals refusals) : Hub
{
    public const string Path = "/hubs/live";

    private const int MostStreams = 100;

    private Actor Caller => Actor.Of(Context.User!)!;

    public override Task OnConnectedAsync()
    {
        Context.Items[Path] = new StrongBox<int>();
        return Task.CompletedTask;
    }

    /// <summary>All clusters, the worst first.</summary>
    public IAsyncEnumerable<IReadOnlyList<ClusterSummary>> Overview(CancellationToken cancellationToken) =>
        FollowAsync(Caller.Visible(live.WatchOverview()), cancellationToken);

    /// <summary>One cluster, until it is deleted.</summary>
    /// <exception cref="HubException">There is no such cluster, or the token may not see it.</exception>
    public async IAsyncEnumerable<ClusterStatus> Cluster(string name, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (!Caller.Rights.Allows(name, Roles.Viewer))
        {
            AuditOrigin.Current = Callers.OriginOf(Context.GetHttpContext()!);
            await refusals.RequestAsync(Caller.Name, name, Path);
            throw new HubException(RightsRules.OutsideLimit.ToString());
        }

        var feed = live.Find(name)?.Snapshots.Watch() ?? throw new HubException($"There is no cluster \"{name}\".");
        await foreach (var status in FollowAsync(feed, cancellationToken))
            yield return status;
    }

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
