using System.Globalization;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Operations;

namespace ClusterPortal.Server.Replication;

/// <summary>
/// Keeps what this replica holds in memory equal to the database: reads everything once it listens (at the start, and whenever
/// the database is back), then what the replicas tell each other.
/// </summary>
public sealed partial class LiveSync(
    NotificationListener listener, ClusterLoader loader, EventStore events, Database database, AgentDirectory agents, LiveClusters live,
    AccessCache access, OperationRunner operations, ForwardedCommands commands, AlertStore alerts, Replica self, ReportReceiver reports,
    Audience audience, ILogger<LiveSync> log) : BackgroundService
{
    /// <summary>Clusters are read in groups whose history is at most this long.</summary>
    private const int EventsAtOnce = 20_000;

    private const int RangesAtOnce = 100;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        database.Changed += (_, _) => live.Trouble(database.Trouble);
        return base.StartAsync(cancellationToken);
    }

    /// <summary>All that is in the database, before the first agent or page asks.</summary>
    public async Task ReadAllAsync(CancellationToken cancellationToken)
    {
        await audience.ReadAsync(cancellationToken);
        await loader.ReadAgentsAsync(only: null, cancellationToken);
        await loader.ReadClustersAsync(only: null, cancellationToken);
        var held = live.HeldEvents;
        foreach (var some in live.All.Chunk(EventsAtOnce / held))
        {
            var names = some.ToDictionary(c => c.Head.Id, c => c.Head.Name);
            var history = await events.NewestAsync(names, held, cancellationToken);
            foreach (var cluster in some)
                cluster.Reloaded([.. history[cluster.Head.Id]]);
            foreach (var (id, ofCluster) in await alerts.ReadAsync([.. names.Keys], cancellationToken))
                live.Find(id)?.Alerted(ofCluster);
            await operations.ReadAsync([.. names.Keys], cancellationToken);
        }

        foreach (var (agent, sequence) in await events.LastSequencesAsync(cancellationToken))
            agents.Stored(agent, sequence);
        access.Forget();
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        listener.RunAsync(ReadAllAsync, HeardAsync, stoppingToken);

    /// <summary>Events come last and together: a returning fleet stores thousands, and a new revision must not wait behind them.</summary>
    private async Task HeardAsync(IReadOnlyList<string> payloads, CancellationToken cancellationToken)
    {
        List<EventRange> stored = [];
        foreach (var payload in payloads)
            await HeardAsync(payload, stored, cancellationToken);
        foreach (var some in stored.Chunk(RangesAtOnce))
        {
            foreach (var ofCluster in await events.InAsync(some, cancellationToken))
                live.Find(ofCluster.Key)?.Happened([.. ofCluster]);
        }
    }

    private async Task HeardAsync(string payload, List<EventRange> stored, CancellationToken cancellationToken)
    {
        switch (payload.Split(' '))
        {
            case [Notifications.Cluster, var id] when Guid.TryParse(id, out var cluster):
                await loader.ReadClustersAsync(cluster, cancellationToken);
                break;
            case [Notifications.Alerts, var id] when Guid.TryParse(id, out var cluster):
                live.Find(cluster)?.Alerted(await alerts.ReadAsync(cluster, cancellationToken));
                break;
            case [Notifications.AlertSettings, ..]:
                await audience.ReadAsync(cancellationToken);
                break;
            case [Notifications.Roster, var replica]:
                if (replica != self.Id.ToString())
                    reports.Posted.Give();
                break;
            case [Notifications.Agents, var id]:
                await loader.ReadAgentsAsync(Guid.TryParse(id, out var enrolling) ? enrolling : null, cancellationToken);
                break;
            case [Notifications.Access, ..]:
                access.Forget();
                break;
            case [Notifications.Events, var id, var first, var last, var replica]
                when Guid.TryParse(id, out var cluster) && long.TryParse(first, CultureInfo.InvariantCulture, out var from) && long.TryParse(last, CultureInfo.InvariantCulture, out var to) && replica != self.Id.ToString():
                if (live.Find(cluster) is { } there)
                    stored.Add(new(cluster, there.Head.Name, from, to));
                break;
            case [Notifications.Events, ..]:
                break; // our own
            case [Notifications.Operation, var cluster, var operation, var by] when Guid.TryParse(cluster, out var of) && Guid.TryParse(operation, out var moved):
                if (by != self.Id.ToString())
                    await operations.HeardAsync(of, moved, cancellationToken);
                break;
            case [Notifications.Command, var command, var replica] when Guid.TryParse(command, out var asked) && Guid.TryParse(replica, out var whom):
                commands.Heard(asked, whom);
                break;
            default:
                NotUnderstood(log, payload);
                break;
        }
    }

    [LoggerMessage(LogLevel.Warning, "A notification was not understood: {Payload}")]
    private static partial void NotUnderstood(ILogger log, string payload);
}
