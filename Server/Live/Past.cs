using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live;

/// <summary>
/// Clusters as they were. A picture is taken within a second of every change that people would see, and every minute; events and
/// failovers of its time are told anew from the history.
/// </summary>
public sealed partial class Past(PictureStore pictures, EventStore events, LiveClusters live, Database database, TimeProvider time, ILogger<Past> log) : BackgroundService
{
    /// <summary>Without a picture for so long the portal knew nothing.</summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan AtLeastEvery = TimeSpan.FromMinutes(1);

    private readonly Dictionary<Guid, (string Look, DateTimeOffset At)> _taken = [];

    /// <summary>The newest that was known at that moment; null: nothing is kept of it.</summary>
    public async Task<ClusterStatus?> AtAsync(LiveCluster cluster, DateTimeOffset at, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        if (await pictures.FindAsync(cluster.Head.Id, at - LongestGap, at, cancellationToken) is not { } picture)
            return null;
        var history = (await events.PageAsync(cluster.Head.Id, cluster.Head.Name, new(Limit: EventStore.MaxPage, At: at), cancellationToken)).Events;
        return picture with
        {
            Topology = Secrets.Hide(picture.Topology, cluster.Head.Topology), // less may have counted as secret then
            RecentEvents = [.. history.Take(ClusterPicture.ShownEvents)],
            Failovers = [.. FailoverStories.Tell([.. history.Reverse()], picture.Topology, Microseconds.Since1970(at)).Take(ClusterPicture.ShownStories)],
        };
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            // What has changed comes before what is merely due.
            var due = live.All.Where(_ => !database.Away).Select(c => (Cluster: c, Now: c.Snapshots.Now)).Select(c => (c.Cluster, c.Now, Look: LookOf(c.Now))).ToList();
            foreach (var (cluster, now, look) in due.Where(c => HasChanged(c.Cluster, c.Look)).Concat(due.Where(c => !HasChanged(c.Cluster, c.Look) && IsDue(c.Cluster, c.Now))).ToList())
                await TakeAsync(cluster, now, look, stoppingToken);
        }
    }

    private bool HasChanged(LiveCluster cluster, string look) => !_taken.TryGetValue(cluster.Head.Id, out var last) || last.Look != look;

    private bool IsDue(LiveCluster cluster, ClusterStatus now) => now.At - _taken[cluster.Head.Id].At >= AtLeastEvery;

    private async Task TakeAsync(LiveCluster cluster, ClusterStatus now, string look, CancellationToken cancellationToken)
    {
        try
        {
            await pictures.AddAsync(cluster.Head.Id, now with { RecentEvents = [], Failovers = [] }, cancellationToken);
            _taken[cluster.Head.Id] = (look, now.At);
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            NotTaken(log, e.Message);
        }
    }

    /// <summary>What people would see change: not counters and ages.</summary>
    private static string LookOf(ClusterStatus status) => string.Join('\n', status.Nodes.Select(n => n.Report is not { } r ? $"{n.Name} {n.Connected}" :
        $"{n.Name} {n.Connected} {r.RevisionNumber} {r.Membership.Quorate} {r.Membership.Coordinator} {r.Membership.Standby} {string.Join(' ', r.Membership.Partition)} "
        + $"{string.Join(' ', r.Groups.Select(g => $"{g.Group}:{g.State}"))} {string.Join(' ', r.Addresses.Select(a => $"{a.Address}:{a.GateOpen}"))} {string.Join(' ', r.Checks.Where(c => c.State != CheckState.Up).Select(c => $"{c.Service}:{c.RealServer}:{c.State}"))}"))
        + $"\n{status.Cluster.Revision} {string.Join(' ', status.Operations.Select(o => $"{o.Id}:{o.State}"))}";

    [LoggerMessage(LogLevel.Debug, "Could not store a status snapshot: {Reason}")]
    private static partial void NotTaken(ILogger log, string reason);
}
