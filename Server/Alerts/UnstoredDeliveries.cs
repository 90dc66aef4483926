using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>The queue of alert messages while the database's disk is full. Each recipient gets its messages in order.</summary>
public sealed class UnstoredDeliveries(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly List<DeliveryRow> _waiting = [];

    internal void Queue(Guid cluster, Recipient to, IReadOnlyList<Notice> notices, bool repeats)
    {
        if (notices.Count == 0)
            return;
        Queue(new DeliveryRow
        {
            ClusterId = cluster,
            RecipientKey = to.Key,
            Recipient = to.Shown,
            At = time.GetUtcNow(),
            State = AlertDelivery.Pending,
            Lines = [.. notices.Select(notice => notice.Headline())],
            Notices = StoredJson.Write(notices),
            Repeats = repeats,
        });
    }

    internal void Queue(DeliveryRow message)
    {
        lock (_gate)
        {
            var earlier = _waiting.FindAll(other => QueueOf(other) == QueueOf(message));
            if (message.Repeats && earlier.Count > 0)
                return;
            if (earlier.Count >= AlertPace.MostWaiting)
                _waiting.Remove(earlier[1]); // the first may be on its way
            _waiting.Add(message);
        }
    }

    internal List<DeliveryRow> Claim(int most)
    {
        lock (_gate)
        {
            var due = _waiting.DistinctBy(QueueOf).Where(message => message.NextAttempt <= time.GetUtcNow()).Take(most).ToList();
            foreach (var message in due)
            {
                message.Attempts++;
                message.NextAttempt = DateTimeOffset.MaxValue;
            }

            return due;
        }
    }

    internal void Finish(DeliveryRow message, TimeSpan? retry)
    {
        lock (_gate)
        {
            if (retry is { } pause)
                message.NextAttempt = time.GetUtcNow() + pause;
            else
                _waiting.Remove(message);
        }
    }

    private static (Guid, string) QueueOf(DeliveryRow message) => (message.ClusterId, message.RecipientKey);
}
