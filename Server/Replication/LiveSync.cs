using System.Globalization;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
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
    ILogger<LiveSync> log) : BackgroundService
{
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        database.Changed += (_, _) => live.Trouble(database.Trouble);
        return base.StartAsync(cancellationToken);
    }

    /// <summary>All that is in the database, before the first agent or page asks.</summary>
    public async Task ReadAllAsync(CancellationToken cancellationToken)
    {
        await loader.ReadAgentsAsync(only: null, cancellationToken);
        await loader.ReadClustersAsync(only: null, cancellationToken);
        foreach (var cluster in live.All)
        {
            cluster.Reloaded(await events.NewestAsync(cluster.Head.Id, cluster.Head.Name, live.HeldEvents, cancellationToken));
            cluster.Alerted(await alerts.ReadAsync(cluster.Head.Id, cancellationToken));
            await operations.ReadAsync(cluster, cancellationToken);
        }

        foreach (var (agent, sequence) in await events.LastSequencesAsync(cancellationToken))
            agents.Stored(agent, sequence);
        access.Forget();
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        listener.RunAsync(ReadAllAsync, HeardAsync, stoppingToken);

    private async Task HeardAsync(string payload, CancellationToken cancellationToken)
    {
        switch (payload.Split(' '))
        {
            case [Notifications.Cluster, var id] when Guid.TryParse(id, out var cluster):
                await loader.ReadClustersAsync(cluster, cancellationToken);
                break;
            case [Notifications.Alerts, var id] when Guid.TryParse(id, out var cluster):
                live.Find(cluster)?.Alerted(await alerts.ReadAsync(cluster, cancellationToken));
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
                    there.Happened(await events.AfterAsync(cluster, there.Head.Name, from - 1, to, ClusterPicture.HeldEvents, cancellationToken));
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
