using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live;

/// <summary>
/// What is known of one cluster right now, as immutable snapshots. News is published at once, and ten times a second if it keeps
/// coming. Counters are published once a second while somebody follows the snapshots, and otherwise only when somebody asks for one.
/// </summary>
public sealed class LiveCluster : IDisposable
{
    private static readonly TimeSpan AtMostEvery = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a cluster counts as watched after a request for its status.</summary>
    private static readonly TimeSpan Interest = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly LiveClusters _all;
    private readonly Broadcast<ClusterStatus> _snapshots;
    private readonly ITimer _later;
    private readonly Throttle _throttle;
    private readonly Confirmations _confirmed;
    private volatile ClusterPicture _picture;
    private volatile Redactor _redactor;
    private volatile FirstStarts _firstStarts = FirstStarts.Unknown;
    private ClusterPicture _shown;
    private long _shownFresh;
    private bool _hasUnshownConfirmation;
    private volatile bool _isLedHere = true;
    private long _askedAt;
    private long _askedElsewhereAt;
    private bool _isPublishingLater;
    private bool _ended;
    private StateMark _judged;
    private ClusterSummary? _summary;

    internal LiveCluster(ClusterPicture first, TimeProvider time, LiveClusters all)
    {
        (_picture, _shown, _time, _all, _throttle) = (first, first, time, all, new(time));
        _confirmed = first.Confirmations;
        _redactor = Redactor.Of(first.Head.Topology);
        _snapshots = new(ClusterView.Judged(first.Snapshot(version: 1, time.GetUtcNow()), earlier: null));
        _later = time.CreateTimer(_ => PublishDelayed(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <value>The newest revision, keys and trial; known before the snapshot that shows them.</value>
    public ClusterHead Head => _picture.Head;

    /// <value>All that are held in memory, oldest first.</value>
    internal IReadOnlyList<ClusterEvent> Events => _picture.History.Events.Events;

    internal ClusterHistory History => _picture.History;

    /// <value>Knows the secrets of every revision that this replica has seen, and of the recent ones before them.</value>
    public Redactor Redactor => _redactor;

    public FirstStarts FirstStarts => _firstStarts;

    /// <value>When a node or probe last reported or confirmed its state; null: never.</value>
    public DateTimeOffset? NewestReport
    {
        get
        {
            lock (_gate)
                return _confirmed.Newest;
        }
    }

    internal IReadOnlyList<NodeStatus> Probes
    {
        get
        {
            lock (_gate)
                return _picture.Probes();
        }
    }

    public Broadcast<ClusterStatus> Snapshots
    {
        get
        {
            lock (_gate)
            {
                if (!_snapshots.HasReaders)
                    Publish();
                return _snapshots;
            }
        }
    }

    /// <inheritdoc cref="ClusterPicture.IsLedHere"/>
    public bool IsLedHere => _isLedHere;

    /// <summary>The node's agent is connected to another replica, and not to this one.</summary>
    public bool IsOnlyElsewhere(string node) => _picture.IsOnlyElsewhere(node);

    public bool IsWatchedHere => _snapshots.HasReaders || IsRecent(Volatile.Read(ref _askedAt));

    /// <value>Somebody wants its counters every second, on any replica.</value>
    public bool IsWatched => IsWatchedHere || IsRecent(Volatile.Read(ref _askedElsewhereAt));

    public void Watched() => Volatile.Write(ref _askedAt, _time.GetTimestamp());

    public void WatchedElsewhere() => Volatile.Write(ref _askedElsewhereAt, _time.GetTimestamp());

    /// <summary>The snapshot if more than counters has changed since <paramref name="seen"/>, which is updated; else null.</summary>
    public ClusterStatus? ChangedSince(ref StateMark seen, DateTimeOffset now)
    {
        lock (_gate)
        {
            if (new StateMark(_picture.News, _confirmed.FreshAt(now)) is var mark && mark == seen)
                return null;
            Publish();
            if (!ClusterView.Of(_snapshots.Now).IsProvisional)
                seen = mark;
            return _snapshots.Now;
        }
    }

    /// <summary>The overview's row. The verdict is worked out again only after a change.</summary>
    public ClusterSummary Summary(DateTimeOffset now)
    {
        lock (_gate)
        {
            if (ChangedSince(ref _judged, now) is { } status)
                _summary = ClusterJudge.Summary(status, now);
            return _summary! with { NewestReport = Head.Topology.Nodes.Max(n => _confirmed.Of(n.Name)) };
        }
    }

    internal void StartedBefore(IEnumerable<string> stored)
    {
        lock (_gate)
        {
            Publish();
            _firstStarts = _firstStarts.WithStored(stored, ClusterView.Of(_snapshots.Now));
        }
    }

    internal void Hide(IReadOnlyList<string> formerSecrets)
    {
        lock (_gate)
            _redactor = _redactor.WithFormer(formerSecrets);
    }

    /// <summary>An older portal may have stored events with secrets that it did not know.</summary>
    public EventPage WithoutSecrets(EventPage page)
    {
        return page with { Events = _redactor.Clean(page.Events) };
    }

    /// <summary>A newer head. An older one changes nothing.</summary>
    public bool Revised(ClusterHead head)
    {
        lock (_gate)
            _redactor = _redactor.Then(head.Topology);
        return Write(p => head.Version > p.Head.Version ? p.WithHead(head) : p);
    }

    /// <returns>The node's state has changed, not only its counters.</returns>
    public bool Reported(NodeReport report, DateTimeOffset at)
    {
        lock (_gate)
            return Take(_picture.WithReport(report, at), report.Node, at);
    }

    public void ReportedElsewhere(NodeReport report, DateTimeOffset at)
    {
        lock (_gate)
            Take(_picture.WithReportFromElsewhere(report, at), report.Node, at);
    }

    /// <summary>The node's agent says that its state is still that of its last report.</summary>
    public void Confirmed(string node, DateTimeOffset at)
    {
        lock (_gate)
            _hasUnshownConfirmation |= _confirmed.Confirm(node, at);
    }

    public void ConnectedElsewhere(string node, bool connected) => Write(p => p.WithConnectionElsewhere(node, connected));

    /// <param name="isConnected">Asked under the lock, because an agent's next connection may overtake the end of its last one.</param>
    public void Connected(string node, Func<bool> isConnected) => Write(p => p.WithConnection(node, isConnected()));

    public bool IsRefused(string node) => _picture.IsRefused(node);

    /// <param name="version">Of an agent that is too old; null: its hello was taken.</param>
    public void Refused(string node, string? version) => Write(p => p.WithRefusal(node, version));

    public void Enrolled(IReadOnlySet<string> nodes) => Write(p => p.WithEnrolled(nodes));

    /// <summary>New history: what is held already changes nothing.</summary>
    public void Happened(IReadOnlyList<ClusterEvent> events) => Write(p => p.WithEvents(events, _time.GetUtcNow(), _all.HeldEvents));

    /// <summary>The history as it was read at the start, or after a time without the database.</summary>
    public void Reloaded(IReadOnlyList<ClusterEvent> events) =>
        Write(p => p.WithOnlyEvents(_redactor.Clean(events), _time.GetUtcNow(), _all.HeldEvents));

    /// <summary>The outages in the database, for moves whose facts are not held.</summary>
    internal void Stored(IReadOnlyList<AvailabilitySpan> outages) =>
        Write(p => outages.Count == 0 ? p : p.WithStored(outages, _time.GetUtcNow()));

    public void Alerted(ClusterAlerts alerts) => Write(p => p.WithAlerts(alerts));

    public void ShowDefaultRecipients(IReadOnlyList<string> shown) =>
        Write(p => p.DefaultRecipients.SequenceEqual(shown, StringComparer.Ordinal) ? p : p with { DefaultRecipients = shown });

    public void Assessed(FailoverReadiness readiness) => Write(p => p with { Readiness = readiness });

    public void Needs(IReadOnlyList<UpkeepItem> upkeep) => Write(p => p.Upkeep.SequenceEqual(upkeep) ? p : p with { Upkeep = upkeep });

    /// <summary>An operation has begun, or moved on.</summary>
    public void Operated(ClusterOperation operation) => Write(p => p.WithOperation(operation));

    /// <summary>An operation as it was read from the database. The read may be older than an end that this replica has shown.</summary>
    public void OperationRead(ClusterOperation operation) =>
        Write(p => operation.EndedAt is null && p.HasEnded(operation.Id) ? p : p.WithOperation(operation));

    public void Trouble(string? trouble) => Write(p => p.WithTrouble(trouble));

    /// <summary>Time has passed: what depends on it is told anew.</summary>
    public void Tick()
    {
        lock (_gate)
        {
            Write(p => p.WithTick(_time.GetUtcNow()));
            if (_snapshots.HasReaders)
                Publish();
        }
    }

    /// <summary>The snapshot under the newest revision. That of a watched cluster can lag behind one that was just saved.</summary>
    internal ClusterStatus Current()
    {
        var snapshot = Snapshots.Now;
        var head = Head;
        if (snapshot.Cluster.Revision == head.Info.Revision)
            return snapshot;
        return snapshot with { Cluster = head.Info, Topology = Secrets.Hide(head.Topology) };
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _ended = true;
            _later.Dispose();
            _snapshots.End();
        }
    }

    private bool IsRecent(long timestamp) => timestamp != 0 && _time.GetElapsedTime(timestamp) < Interest;

    /// <summary>Whatever this changes is news.</summary>
    private bool Write(Func<ClusterPicture, ClusterPicture> change)
    {
        lock (_gate)
            return change(_picture) is var after && !ReferenceEquals(after, _picture) && Take(after with { News = _picture.News + 1 });
    }

    /// <summary>A report that was passed over confirms nothing.</summary>
    private bool Take(ClusterPicture withReport, string node, DateTimeOffset at)
    {
        if (ReferenceEquals(withReport, _picture))
            return false;
        _confirmed.Reported(node, at);
        return Take(withReport);
    }

    /// <returns>It is news.</returns>
    private bool Take(ClusterPicture picture)
    {
        var isNews = picture.News != _picture.News;
        _picture = picture;
        if (!isNews || _ended)
            return isNews;
        _isLedHere = picture.IsLedHere;
        _all.Changed();
        if (_throttle.Wait is not { Ticks: > 0 } wait)
            Publish();
        else if (!_isPublishingLater)
            _isPublishingLater = _later.Change(wait, Timeout.InfiniteTimeSpan);
        return true;
    }

    private void PublishDelayed()
    {
        lock (_gate)
        {
            _isPublishingLater = false;
            Publish();
        }
    }

    private void Publish()
    {
        // A report that grows too old changes the problems, although nothing has arrived.
        var now = _time.GetUtcNow();
        var fresh = _confirmed.FreshAt(now);
        if (_ended || (ReferenceEquals(_shown, _picture) && !_hasUnshownConfirmation && fresh == _shownFresh))
            return;
        var isNews = _shown.News != _picture.News;
        if (isNews)
            _throttle.Turn(AtMostEvery);
        (_shown, _shownFresh, _hasUnshownConfirmation) = (_picture, fresh, false);
        var last = _snapshots.Now;
        var next = _shown.Snapshot(last.Version + 1, now) with
        {
            Recent = last.Recent ?? RecentService.None,
            HasNeverRun = !_firstStarts.HasStarted,
        };
        var status = ClusterView.Judged(next, last.Problems);
        if (isNews)
            _firstStarts = _firstStarts.With(ClusterView.Of(status));
        _snapshots.Publish(status);
    }
}
