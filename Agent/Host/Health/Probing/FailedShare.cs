using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Host.Health.Probing;

/// <summary>
/// The share of a probe's latest requests that failed. A client check can miss such loss, because it waits for TCP to try again.
/// It has no clock, and is safe from any thread.
/// </summary>
internal sealed class FailedShare
{
    /// <summary>The window has at least this many requests, and at least <see cref="Length"/>.</summary>
    private const int LeastRequests = 100;

    /// <summary>Failures must begin in so many different seconds. A failover or a move is one run of them, however long.</summary>
    private const int LeastSeconds = 5;

    private const int BeginPercent = 10, EndPercent = 5;

    private static readonly TimeSpan Length = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly Queue<(Instant SentAt, bool Failed)> _requests = new();
    private bool _isLossy;

    public void Note(Instant sentAt, bool failed)
    {
        lock (_lock)
        {
            _requests.Enqueue((sentAt, failed));
            while (_requests.Count > LeastRequests && _requests.Peek().SentAt + Length < sentAt)
                _requests.Dequeue();
        }
    }

    /// <summary>In percent. Null: requests do not keep failing among answered ones.</summary>
    public int? Read()
    {
        lock (_lock)
        {
            // A failure is known later than the answers that follow it.
            var sent = _requests.OrderBy(one => one.SentAt.Ticks).ToList();
            var seconds = sent.Where((one, i) => one.Failed && i > 0 && !sent[i - 1].Failed)
                .DistinctBy(one => one.SentAt.Ticks / TimeSpan.TicksPerSecond).Count();
            var percent = 100 * sent.Count(one => one.Failed) / Math.Max(1, sent.Count);

            // The longest run may be a failover, which a few stray failures must not turn into steady loss.
            var (run, longest) = (0, 0);
            sent.ForEach(one => longest = Math.Max(longest, run = one.Failed ? run + 1 : 0));
            var steady = 100 * (sent.Count(one => one.Failed) - longest + 1) / (sent.Count - longest + 1);
            _isLossy = seconds >= LeastSeconds && steady >= (_isLossy ? EndPercent : BeginPercent);
            return _isLossy ? percent : null;
        }
    }
}
