using System.Threading.Channels;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live;

/// <summary>
/// What is known of one cluster right now. Everything that happens is written into a bounded queue; one consumer folds it into
/// immutable snapshots. News is published at once, or at most ten times a second; counters that have grown once a second, since every
/// open page draws every snapshot.
/// </summary>
public sealed class LiveCluster : IAsyncDisposable
{
    private const int QueueLength = 1024;

    private static readonly TimeSpan AtMostEvery = TimeSpan.FromMilliseconds(100);

    /// <summary>Less than the second after which <see cref="Tick"/> has somebody look again.</summary>
    private static readonly TimeSpan CountersEvery = TimeSpan.FromMilliseconds(900);

    private readonly Channel<Func<ClusterPicture, ClusterPicture>> _changes =
        Channel.CreateBounded<Func<ClusterPicture, ClusterPicture>>(new BoundedChannelOptions(QueueLength) { SingleReader = true, FullMode = BoundedChannelFullMode.Wait });

    private readonly TimeProvider _time;
    private readonly Broadcast<ClusterStatus> _snapshots;
    private readonly Action _published;
    private readonly CancellationTokenSource _ending = new();
    private readonly Task _consumer;
    private ClusterPicture _picture;
    private volatile ClusterHead _head;

    /// <param name="published">Called after each new snapshot.</param>
    public LiveCluster(ClusterPicture first, TimeProvider time, Action published)
    {
        ArgumentNullException.ThrowIfNull(first);
        _picture = first;
        _head = first.Head;
        _time = time;
        _published = published;
        _snapshots = new(first.Snapshot(version: 1, time.GetUtcNow()));
        _consumer = Task.Run(ConsumeAsync);
    }

    /// <value>The newest revision, keys and trial; known before the snapshot that shows them.</value>
    public ClusterHead Head => _head;

    public Broadcast<ClusterStatus> Snapshots => _snapshots;

    /// <summary>A newer head. An older one changes nothing.</summary>
    public bool Revised(ClusterHead head)
    {
        ArgumentNullException.ThrowIfNull(head);
        lock (_changes)
        {
            if (head.Version <= _head.Version)
                return false;
            _head = head;
        }

        Write(p => p.WithHead(head));
        return true;
    }

    /// <summary>A node's report. When the queue is full it is dropped: the next one is a second away.</summary>
    public void Reported(NodeReport report, DateTimeOffset at) => _changes.Writer.TryWrite(p => p.WithReport(report, at));

    public void Connected(string node, bool connected) => Write(p => p.WithConnection(node, connected));

    public void Enrolled(IReadOnlySet<string> nodes) => Write(p => p.WithEnrolled(nodes));

    /// <summary>New history: what is held already changes nothing.</summary>
    public void Happened(IReadOnlyList<ClusterEvent> events) => Write(p => p.WithEvents(events, _time.GetUtcNow()));

    /// <summary>The history as it was read at the start, or after a time without the database.</summary>
    public void Reloaded(IReadOnlyList<ClusterEvent> events) => Write(p => p.WithOnlyEvents(events, _time.GetUtcNow()));

    public void Alerted(ClusterAlerts alerts) => Write(p => p.WithAlerts(alerts));

    public void Assessed(FailoverReadiness readiness) => Write(p => p with { Readiness = readiness });

    /// <summary>An operation has begun, or moved on.</summary>
    public void Operated(ClusterOperation operation) => Write(p => p.WithOperation(operation));

    public void Trouble(string? trouble) => Write(p => p.WithTrouble(trouble));

    /// <summary>Time has passed: what depends on it is told anew.</summary>
    public void Tick() => _changes.Writer.TryWrite(p => p.WithTick(_time.GetUtcNow()));

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        _changes.Writer.TryComplete();
        await _consumer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _snapshots.End();
        _ending.Dispose();
    }

    /// <summary>News, which must not be lost: it waits for room in the queue; callers are never held up.</summary>
    private void Write(Func<ClusterPicture, ClusterPicture> tell)
    {
        ClusterPicture Change(ClusterPicture before) => tell(before) is var after && ReferenceEquals(after, before) ? before : after with { News = before.News + 1 };
        if (!_changes.Writer.TryWrite(Change))
            _ = WriteLaterAsync(Change);
    }

    private async Task WriteLaterAsync(Func<ClusterPicture, ClusterPicture> change)
    {
        try
        {
            await _changes.Writer.WriteAsync(change, _ending.Token);
        }
        catch (Exception e) when (e is ChannelClosedException or OperationCanceledException)
        {
            // The cluster is no more.
        }
    }

    private async Task ConsumeAsync()
    {
        long version = 1;
        var (shown, since) = (_picture, _time.GetTimestamp());
        while (await _changes.Reader.WaitToReadAsync(_ending.Token))
        {
            while (_changes.Reader.TryRead(out var change))
                _picture = change(_picture);
            if (ReferenceEquals(shown, _picture) || (shown.News == _picture.News && _time.GetElapsedTime(since) < CountersEvery))
                continue;
            (shown, since) = (_picture, _time.GetTimestamp());
            _snapshots.Publish(_picture.Snapshot(++version, _time.GetUtcNow()));
            _published();
            await Task.Delay(AtMostEvery, _time, _ending.Token);
        }
    }
}
