using System.Globalization;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>What is sent: one message for all that happened close together.</summary>
public sealed record Alert(string Cluster, DateTimeOffset At, IReadOnlyList<string> Lines);

/// <summary>
/// Tells the people a cluster names under <c>alerts</c> of failures and failovers. The replica that stored an event sends it, so it is sent
/// once; what several nodes say of one thing is one line. Who cannot be reached is tried again some times, and then given up on. A cluster has
/// one message under way at most and waits for nobody but its own receivers.
/// </summary>
public sealed partial class AlertSender(
    LiveClusters live, MailSender mail, WebhookSender webhooks, IEventWording words, TimeProvider time, ILogger<AlertSender> log)
    : IDisposable
{
    /// <summary>Of a cluster; of more the oldest are left out.</summary>
    private const int MostWaiting = 1_000;

    private const int MostLines = 50;
    private const int Tries = 4;

    private static readonly TimeSpan Gather = TimeSpan.FromSeconds(3);

    private static readonly HashSet<string> Kinds = new(StringComparer.Ordinal)
    {
        EventKind.NodeDead, EventKind.QuorumLost, EventKind.QuorumGained, EventKind.GroupStarted, EventKind.GroupFailed, EventKind.GroupBlocked, EventKind.FallbackOn, EventKind.FallbackOff,
        EventKind.CheckFailed, EventKind.CheckRecovered, EventKind.PoolLow, EventKind.PoolRestored, EventKind.CertificateEnding,
        EventKind.FenceDeviceDistrusted,
    };

    /// <summary>Clusters that somebody is being told of, with what has happened since the message under way.</summary>
    private readonly Dictionary<string, Queue<ClusterEvent>> _waiting = new(StringComparer.Ordinal);

    private readonly CancellationTokenSource _ending = new();

    /// <summary>Events that were just stored by this replica.</summary>
    public void Heard(IReadOnlyList<ClusterEvent> events)
    {
        ArgumentNullException.ThrowIfNull(events);
        lock (_waiting)
        {
            foreach (var e in events.Where(e => IsAlert(e) && time.GetUtcNow() - e.At < TimeSpan.FromMinutes(10)))
            {
                if (!_waiting.TryGetValue(e.Cluster, out var waiting))
                {
                    _waiting[e.Cluster] = waiting = new();
                    _ = TellAsync(e.Cluster);
                }

                if (waiting.Count == MostWaiting)
                    waiting.Dequeue();
                waiting.Enqueue(e);
            }
        }
    }

    public void Dispose()
    {
        _ending.Cancel();
        _ending.Dispose();
    }

    /// <summary>A retry that fails again is no news. A group that waits is, where only an operator can end the wait.</summary>
    private static bool IsAlert(ClusterEvent e) => e.Kind switch
    {
        EventKind.GroupFailed => !e.Data.ContainsKey("retry"),
        EventKind.GroupWaiting => e.Data.GetValueOrDefault("reason") is "cleanup" or "fencing" or "maintenance",
        EventKind.ConditionFailed or EventKind.ConditionRecovered => true,
        _ => Kinds.Contains(e.Kind),
    };

    /// <summary>Until nothing more has happened in the cluster.</summary>
    private async Task TellAsync(string cluster)
    {
        var ending = _ending.Token;
        await Task.Delay(Gather, time, ending);
        while (Take(cluster) is { Count: > 0 } events)
        {
            if (live.Find(cluster)?.Head.Topology.Alerts is { } alerts && alerts.Mail.Count + alerts.Webhooks.Count > 0)
                await SendAsync(alerts, Of(cluster, events), ending);
            await Task.Delay(Gather, time, ending);
        }
    }

    private Queue<ClusterEvent> Take(string cluster)
    {
        lock (_waiting)
        {
            _waiting.Remove(cluster, out var events);
            if (events!.Count > 0)
                _waiting[cluster] = new();
            return events;
        }
    }

    private Alert Of(string cluster, IReadOnlyCollection<ClusterEvent> events)
    {
        var once = events.OrderBy(e => e.Order)
            .DistinctBy(e => (e.Kind, e.Data.TryGetValue("condition", out var condition) ? (e.Node, condition) : default,
            e.Data.GetValueOrDefault("peer"), e.Data.GetValueOrDefault("group"), e.Data.GetValueOrDefault("service"),
                e.Data.GetValueOrDefault("server")));
        return new(cluster, events.Min(e => e.At), [.. once.Take(MostLines).Select(e => string.Create(CultureInfo.InvariantCulture, $"{e.At:HH:mm:ss} {e.Node}: {words.English(e)}"))]);
    }

    private Task SendAsync(Shared.Topology.Alerts to, Alert alert, CancellationToken cancellationToken) => Task.WhenAll(
        [.. to.Mail.Select(address => TryAsync(address, () => mail.SendAsync(address, alert, cancellationToken), cancellationToken)),
         .. to.Webhooks.Select(url => TryAsync(url, () => webhooks.SendAsync(url, alert, cancellationToken), cancellationToken))]);

    private async Task TryAsync(string to, Func<Task> send, CancellationToken cancellationToken)
    {
        for (var i = 1; ; i++)
        {
            try
            {
                await send();
                return;
            }
            catch (AlertException e)
            {
                NotSent(log, to, i, e.Message);
                if (i == Tries)
                    return;
                await Task.Delay(TimeSpan.FromSeconds(1 << i), time, cancellationToken);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "An alert did not reach {To} (try {Try}): {Reason}")]
    private static partial void NotSent(ILogger log, string to, int @try, string reason);
}

/// <summary>An alert did not get through, in words.</summary>
public sealed class AlertException(string message, Exception? inner = null) : Exception(message, inner);
