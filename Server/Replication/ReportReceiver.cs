using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;

namespace ClusterPortal.Server.Replication;

/// <summary>Shows the agents of other replicas here. It reads their rosters, and of their reports only those that it lacks.</summary>
public sealed partial class ReportReceiver(
    RosterStore store, AgentDirectory agents, RemoteAgents remote, LiveClusters live, Database database, TimeProvider time,
    ILogger<ReportReceiver> log) : BackgroundService
{
    private const int MostAtOnce = 250;

    /// <summary>Without a notification, as behind PgBouncer.</summary>
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(1_100);

    /// <summary>The same moment comes out a little differently from each roster.</summary>
    private static readonly TimeSpan Jitter = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<Guid, Peer> _peers = [];

    /// <value>Given when another replica has written its roster.</value>
    public Nudge Posted { get; } = new();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            try
            {
                if (!database.Away)
                    await ReadAsync(stoppingToken);
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                // What agents of other replicas said grows old, and is shown as old.
                if (!Database.IsAway(e))
                    NotRead(log, e);
            }

            await Posted.WaitAsync(Poll, time, stoppingToken);
        }
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow(); // taken first, so that a slow answer makes nothing look fresher than it is
        var rosters = await store.ReadAsync([.. _peers.Select(p => (p.Key, p.Value.Turn))], cancellationToken);
        foreach (var gone in _peers.Keys.Except(rosters.Select(r => r.Replica)).ToList())
        {
            Forget(gone, _peers[gone], _ => true);
            _peers.Remove(gone);
        }

        foreach (var roster in rosters.Where(r => r.Agents is not null))
        {
            foreach (var cluster in roster.Watched)
                live.Find(cluster)?.WatchedElsewhere();
            if (!_peers.TryGetValue(roster.Replica, out var peer))
                _peers[roster.Replica] = peer = new();
            await TakeAsync(roster, peer, now - roster.Age, cancellationToken);
        }
    }

    private async Task TakeAsync(Roster roster, Peer peer, DateTimeOffset writtenAt, CancellationToken cancellationToken)
    {
        List<(Held Held, RosterEntry Entry)> lacking = [];
        foreach (var entry in roster.Agents!)
        {
            if ((peer.Agents.GetValueOrDefault(entry.Agent) ?? Add(roster.Replica, peer, entry.Agent)) is not { } held)
                continue;
            held.ListedIn = roster.Turn;
            if (entry.Turn == 0)
                continue;
            if (entry.Turn == held.Turn)
                Confirm(held, writtenAt.AddMilliseconds(-entry.ConfirmedMs));
            else
                lacking.Add((held, entry));
        }

        Forget(roster.Replica, peer, held => held.ListedIn != roster.Turn);
        foreach (var some in lacking.Chunk(MostAtOnce))
        {
            var reports = (await store.ReportsAsync(roster.Replica, [.. some.Select(s => s.Held.Agent)], cancellationToken))
                .ToLookup(r => (r.ClusterId, r.Node), r => r.Report);
            foreach (var (held, entry) in some)
            {
                if (reports[(held.Agent.ClusterId, held.Agent.Node)].FirstOrDefault() is not { } report)
                    continue;
                held.Cluster.ReportedElsewhere(report, writtenAt.AddMilliseconds(-entry.ArrivedMs));
                (held.Turn, held.ConfirmedAt) = (entry.Turn, writtenAt.AddMilliseconds(-entry.ArrivedMs));
                Confirm(held, writtenAt.AddMilliseconds(-entry.ConfirmedMs));
            }
        }

        peer.Turn = roster.Turn;
    }

    /// <returns>Null: this replica has not heard of the agent yet, or it is revoked.</returns>
    private Held? Add(Guid replica, Peer peer, Guid id)
    {
        if (agents.Find(id) is not { } agent || live.Find(agent.ClusterId) is not { } cluster)
            return null;
        remote.Add(agent.ClusterId, agent.Node, replica);
        return peer.Agents[id] = new(agent, cluster);
    }

    private static void Confirm(Held held, DateTimeOffset at)
    {
        if ((at - held.ConfirmedAt).Duration() > Jitter)
            held.Cluster.Confirmed(held.Agent.Node, held.ConfirmedAt = at);
    }

    private void Forget(Guid replica, Peer peer, Func<Held, bool> isGone)
    {
        foreach (var agent in peer.Agents.Values.Where(isGone).Select(h => h.Agent).ToList())
        {
            peer.Agents.Remove(agent.Id);
            remote.Remove(agent.ClusterId, agent.Node, replica);
        }
    }

    [LoggerMessage(LogLevel.Error, "The reports of the other portals could not be read; trying again")]
    private static partial void NotRead(ILogger log, Exception e);

    private sealed class Peer
    {
        public int Turn { get; set; } = -1;

        public Dictionary<Guid, Held> Agents { get; } = [];
    }

    /// <summary>An agent of another replica, as it is shown here.</summary>
    private sealed record Held(AgentRecord Agent, LiveCluster Cluster)
    {
        /// <value>Of the report that was taken.</value>
        public int Turn { get; set; }

        /// <value>The turn of the latest roster that lists it.</value>
        public int ListedIn { get; set; }

        public DateTimeOffset ConfirmedAt { get; set; }
    }
}
