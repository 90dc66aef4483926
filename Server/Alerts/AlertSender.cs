using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Alerting;

namespace ClusterPortal.Server.Alerts;

/// <summary>Delivers what is queued. Every replica does; the database hands out the work.</summary>
public sealed partial class AlertSender(
    DeliveryStore store, LiveClusters live, Audience audience, Courier courier, Database database,
    UnstoredDeliveries unstored, TimeProvider time, ILogger<AlertSender> log) : BackgroundService
{
    private const int MostAtOnce = 100;

    /// <summary>An attempt that a shutdown cuts short is repeated, and may then arrive twice.</summary>
    private static readonly TimeSpan LongestShutdown = TimeSpan.FromSeconds(5);

    /// <summary>The stored messages that were copied to memory and are not removed yet.</summary>
    private readonly HashSet<long> _copied = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        using var abandon = new CancellationTokenSource();
        var sending = new List<Task>();
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                sending.RemoveAll(t => t.IsCompleted);
                foreach (var delivery in await TakeDueAsync(MostAtOnce - sending.Count))
                    sending.Add(DeliverAsync(delivery, abandon.Token));
                foreach (var delivery in unstored.Claim(Math.Max(1, MostAtOnce - sending.Count)))
                    sending.Add(DeliverUnstoredAsync(delivery, abandon.Token));
            }
        }
        finally
        {
            abandon.CancelAfter(LongestShutdown);
            await Task.WhenAll(sending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<IReadOnlyList<DeliveryRow>> TakeDueAsync(int most)
    {
        if (database.Away || most <= 0)
            return [];
        try
        {
            return await ClaimAsync(most);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            if (!Database.IsAway(e))
                NotClaimed(log, e);
            return []; // all of it is still there at the next tick
        }
    }

    /// <summary>A message may have taken the disk's last room. It is then sent from memory, and leaves the stored queue.</summary>
    private async Task<IReadOnlyList<DeliveryRow>> ClaimAsync(int most)
    {
        try
        {
            if (_copied.Count > 0)
                await store.RemoveAsync([.. _copied], CancellationToken.None);
            _copied.Clear();
            return await store.ClaimAsync(most, CancellationToken.None);
        }
        catch (Exception e) when (Database.IsFull(e))
        {
            database.Failed(e);
        }

        foreach (var delivery in await store.PeekAsync(_copied.Count + most, CancellationToken.None))
        {
            if (_copied.Add(delivery.Id))
                unstored.Queue(delivery);
        }

        return [];
    }

    private async Task DeliverUnstoredAsync(DeliveryRow delivery, CancellationToken cancellationToken)
    {
        var (error, retry) = await AttemptAsync(delivery, cancellationToken);
        if (error is not null)
            NotSent(log, delivery.Recipient, delivery.Attempts, error);
        unstored.Finish(delivery, retry);
    }

    private async Task DeliverAsync(DeliveryRow delivery, CancellationToken cancellationToken)
    {
        var (error, retry) = await AttemptAsync(delivery, cancellationToken);
        if (error is not null)
            NotSent(log, delivery.Recipient, delivery.Attempts, error);

        // Without this record the message would be sent again, so it waits for a database that is away.
        while (true)
        {
            try
            {
                await store.FinishAsync(delivery, error, retry, cancellationToken);
                return;
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                database.Failed(e);
                await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
            }
        }
    }

    private async Task<(string? Error, TimeSpan? Retry)> AttemptAsync(DeliveryRow delivery, CancellationToken cancellationToken)
    {
        var head = live.Find(delivery.ClusterId)?.Head;
        if (audience.Of(head?.Topology).FirstOrDefault(r => r.Key == delivery.RecipientKey) is not { } to)
        {
            // A recipient that another portal has just added may not be known here yet, so there is a second attempt.
            return ("the recipient has been removed", delivery.Attempts == 1 ? TimeSpan.FromSeconds(2) : null);
        }

        try
        {
            var alert = new Alert(head!.Name, delivery.At, delivery.Lines) { Notices = delivery.ReadNotices() };
            await courier.SendAsync(to, alert, cancellationToken);
            return (null, null);
        }
        catch (AlertException e)
        {
            return (e.Reason, AlertPace.RetryAfter(delivery.Attempts, e.Refused, time.GetUtcNow() - delivery.At));
        }
    }

    [LoggerMessage(LogLevel.Warning, "An alert did not reach {To} (attempt {Attempt}): {Reason}")]
    private static partial void NotSent(ILogger log, string to, int attempt, string reason);

    [LoggerMessage(LogLevel.Error, "Queued alerts could not be read; trying again")]
    private static partial void NotClaimed(ILogger log, Exception e);
}
