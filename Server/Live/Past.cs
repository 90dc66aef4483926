using System.Runtime.CompilerServices;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live;

/// <summary>
/// Clusters as they were. A picture is taken within a second of every change that people would see, and within a minute of a lesser
/// one. Otherwise the last picture is confirmed every minute. Events and failovers of its time are told anew from the history.
/// Of several replicas, one takes a cluster's pictures.
/// </summary>
public sealed partial class Past(
    PictureStore pictures, EventStore events, AvailabilityStore spans, LiveClusters live, Database database, TimeProvider time,
    ILogger<Past> log) : BackgroundService
{
    private const int MostPerStatement = 20;

    /// <summary>Without a picture or a confirmation for so long the portal knew nothing.</summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan CheckEvery = TimeSpan.FromMinutes(1);

    private readonly ConditionalWeakTable<LiveCluster, Taken> _taken = [];

    /// <summary>The newest that was known at that moment; null: nothing is kept of it.</summary>
    public async Task<ClusterStatus?> AtAsync(LiveCluster cluster, DateTimeOffset at, CancellationToken cancellationToken)
    {
        if (await pictures.FindAsync(cluster.Head.Id, at, cancellationToken) is not { } found || at - found.Until > LongestGap)
            return null;
        var picture = Continued(found.Status, at < found.Until ? at : found.Until);
        var page = await events.PageAsync(cluster.Head.Id, cluster.Head.Name, new(Limit: EventStore.MaxPage, At: at), cancellationToken);
        var history = cluster.WithoutSecrets(page).Events;
        var told = new TimeRange(history.Count > 0 ? history[^1].At.AddDays(-1) : at, at);
        var moves = ClusterHistory.Empty(picture.Topology).With(history, ClusterPicture.HeldEvents)
            .WithStored(await spans.OutagesAsync(cluster.Head.Id, told, cancellationToken));
        var past = picture with
        {
            Topology = cluster.Head.Hide(picture.Topology, picture.Cluster.Revision), // less may have counted as secret then
            Nodes = [.. picture.Nodes.Select(n => n.Report is { } report ? n with { Report = cluster.Redactor.Clean(report) } : n)],
            RecentEvents = [.. history.Take(ClusterPicture.ShownEvents)],
            Failovers = moves.Failovers(ClusterPicture.ShownStories, at),
        };
        return ClusterView.Judged(past, picture.Problems);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (database.Away)
                continue;

            // What has changed comes before what is merely due, and that is spread over several ticks.
            var now = time.GetUtcNow();
            foreach (var ledElsewhere in live.All.Where(c => !c.IsLedHere))
                _taken.Remove(ledElsewhere); // the other portal's pictures may differ from the last one taken here
            var all = live.All.Where(c => c.IsLedHere).Select(c => (Cluster: c, Last: _taken.GetOrCreateValue(c))).ToList();
            var changed = all.Where(c => HasChanged(c.Cluster, c.Last, now)).ToHashSet();
            var due = all.Where(c => now - c.Last.CheckedAt >= CheckEvery && !changed.Contains(c))
                .OrderBy(c => c.Last.CheckedAt).Take(Math.Max(20, all.Count / 20))
                .ToLookup(c => c.Last.IsStillTrue(now));
            try
            {
                foreach (var some in changed.Concat(due[false]).Chunk(MostPerStatement))
                    await TakeAsync(some, stoppingToken);
                await ConfirmAsync([.. due[true]], stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                _taken.Clear();
                database.Failed(e);
                NotTaken(log, e.Message);
            }
        }
    }

    private static bool HasChanged(LiveCluster cluster, Taken last, DateTimeOffset now) =>
        cluster.ChangedSince(ref last.Seen, now) is { } status && LookOf(status) != last.Look;

    /// <summary>The picture at a later time of the same state. Its reports were confirmed until then; their counters are old.</summary>
    private static ClusterStatus Continued(ClusterStatus picture, DateTimeOffset at)
    {
        if (at <= picture.At)
            return picture;
        return picture with { At = at, Nodes = [.. picture.Nodes.Select(Confirmed)], Probes = picture.Probes?.Select(Confirmed).ToList() };

        NodeStatus Confirmed(NodeStatus node) => Freshness.IsFresh(node, picture.At)
            ? node with { ReportedAt = node.ReportedAt + (at - picture.At), CountersAt = node.CountersAt ?? node.ReportedAt }
            : node;
    }

    private async Task TakeAsync((LiveCluster Cluster, Taken Last)[] some, CancellationToken cancellationToken)
    {
        var taken = Array.ConvertAll(some, c => c.Cluster.Snapshots.Now with { At = time.GetUtcNow(), RecentEvents = [], Failovers = [] });
        await pictures.AddAsync(Array.ConvertAll(taken, picture => (picture.Cluster.Id, picture)), cancellationToken);
        foreach (var ((_, last), picture) in some.Zip(taken))
            last.Remember(LookOf(picture), picture.At);
    }

    private async Task ConfirmAsync(List<(LiveCluster Cluster, Taken Last)> unchanged, CancellationToken cancellationToken)
    {
        if (unchanged.Count == 0)
            return;
        var now = time.GetUtcNow();
        var confirmed = await pictures.ConfirmAsync(unchanged.ConvertAll(c => (c.Cluster.Head.Id, c.Last.At)), now, cancellationToken);
        foreach (var (cluster, last) in unchanged)
        {
            if (confirmed.Contains(cluster.Head.Id))
                last.CheckedAt = now;
            else
                _taken.Remove(cluster);
        }
    }

    /// <summary>What people would see change: not counters and ages.</summary>
    private static string LookOf(ClusterStatus status) => string.Join('\n', status.Nodes.Select(n => n.Report is not { } r ? $"{n.Name} {n.Connected}" :
        $"{n.Name} {n.Connected} {r.RevisionNumber} {r.Membership.Quorate} {r.Membership.Coordinator} {r.Membership.Standby} {string.Join(' ', r.Membership.Partition)} "
        + $"{string.Join(' ', r.Groups.Select(g => $"{g.Group}:{g.State}"))} {string.Join(' ', r.Addresses.Select(a => $"{a.Address}:{a.GateOpen}"))} {string.Join(' ', r.Checks.Where(c => c.State != CheckState.Up).Select(c => $"{c.Service}:{c.RealServer}:{c.State}"))}"))
        + $"\n{status.Cluster.Revision} {string.Join(' ', status.Operations.Select(o => $"{o.Id}:{o.State}"))}"
        + $"\n{string.Join(' ', (status.Problems ?? []).Select(p => p.Key))}";

    [LoggerMessage(LogLevel.Debug, "Could not store a status snapshot: {Reason}")]
    private static partial void NotTaken(ILogger log, string reason);

    /// <summary>A cluster's latest picture.</summary>
    private sealed class Taken
    {
        public StateMark Seen;

        private StateMark _pictured;

        public string? Look { get; private set; }

        public DateTimeOffset At { get; private set; }

        /// <value>When the picture was taken or last confirmed.</value>
        public DateTimeOffset CheckedAt { get; set; }

        public void Remember(string look, DateTimeOffset at)
        {
            _pictured = Seen;
            Look = look;
            At = at;
            CheckedAt = at;
        }

        /// <summary>Only counters have changed, and the portal has watched all the time.</summary>
        public bool IsStillTrue(DateTimeOffset now) => _pictured == Seen && now - CheckedAt <= LongestGap;
    }
}
