using System.Threading.Channels;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Agents;

/// <summary>What the portal itself has to say in a cluster's history. Kept in a bounded queue while the database is away.</summary>
public sealed partial class PortalEvents(EventStore store, LiveClusters live, Database database, TimeProvider time, ILogger<PortalEvents> log) : BackgroundService
{
    /// <summary>The name under which the portal speaks.</summary>
    public const string Portal = "portal";

    /// <summary>Room for 50,000 agents that leave and come back.</summary>
    private const int QueueLength = 100_000;

    private const int MostPerTransaction = 50;

    private readonly Channel<(Guid ClusterId, NodeEvent Event)> _queue = Channel.CreateBounded<(Guid, NodeEvent)>(
        new BoundedChannelOptions(QueueLength) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true });

    public void Say(Guid clusterId, string kind, EventSeverity severity, params ReadOnlySpan<(string Name, string Value)> data)
    {
        var now = time.GetUtcNow();
        var particulars = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in data)
            particulars[name] = value;
        _queue.Writer.TryWrite((clusterId, new NodeEvent { Sequence = 0, Order = Microseconds.Since1970(now), At = now, Kind = kind, Severity = severity, Data = particulars }));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (await _queue.Reader.WaitToReadAsync(stoppingToken))
        {
            List<(Guid ClusterId, NodeEvent Event)> batch = [];
            while (batch.Count < MostPerTransaction && _queue.Reader.TryRead(out var said))
                batch.Add(said);
            await StoreAsync(batch, stoppingToken);
        }
    }

    private async Task StoreAsync(List<(Guid ClusterId, NodeEvent Event)> batch, CancellationToken cancellationToken)
    {
        try
        {
            while (database.Away || !await TryStoreAsync(batch, cancellationToken))
                await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
        }
        catch (Npgsql.PostgresException e) when (batch is [var only])
        {
            NotStored(log, only.Event.Kind, e);
        }
        catch (Npgsql.PostgresException)
        {
            foreach (var said in batch) // one that is refused must not take the others with it
                await StoreAsync([said], cancellationToken);
        }
    }

    private async Task<bool> TryStoreAsync(List<(Guid ClusterId, NodeEvent Event)> batch, CancellationToken cancellationToken)
    {
        List<EventBatch> said = [.. batch.Select(b => (live.Find(b.ClusterId)?.Head, b.Event)).Where(b => b.Head is not null)
            .Select(b => new EventBatch(b.Head!.Id, b.Head.Name, Agent: null, Portal, [b.Event]))];
        try
        {
            foreach (var stored in await store.AddAsync(said, cancellationToken))
                live.Find(stored.Key)?.Happened([.. stored]);
            return true;
        }
        catch (Exception e)
            when (Database.IsAway(e) || e is Npgsql.PostgresException { SqlState: Npgsql.PostgresErrorCodes.LockNotAvailable })
        {
            database.Failed(e);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Error, "The portal's own event {Kind} could not be stored")]
    private static partial void NotStored(ILogger log, string kind, Exception e);
}
