using System.Collections.Concurrent;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live;

/// <summary>Whether this portal drives a demonstration, and how.</summary>
/// <param name="Control">Path of the FIFO that takes <c>verb node</c>; null: no demonstration.</param>
/// <param name="Cluster">The cluster whose machines it controls; null: any.</param>
public sealed record DemonstrationOptions(string? Control, string? Cluster = null)
{
    public bool Controls(string cluster) => Control is not null && (Cluster ?? cluster) == cluster;
}

/// <summary>Every cluster's live picture, and the overview over all of them.</summary>
public sealed class LiveClusters : IDisposable
{
    /// <summary>The events that all clusters together hold in memory, at about 700 bytes each.</summary>
    private const int AllHeldEvents = 250_000;

    private readonly Lock _writing = new();
    private readonly Lock _summarizing = new();
    private readonly Broadcast<IReadOnlyList<ClusterSummary>> _overview = new([]);
    private readonly TimeProvider _time;
    private readonly DemonstrationOptions _demonstration;
    private readonly ITimer _soon;
    private readonly ConcurrentDictionary<Guid, LiveCluster> _clusters = new();
    private readonly ConcurrentDictionary<string, LiveCluster> _byName = new(StringComparer.Ordinal);
    private volatile LiveCluster[]? _all;
    private volatile int _count;
    private int _isSummarizingSoon;
    private IReadOnlyList<string> _defaultRecipients = [];

    public LiveClusters(TimeProvider time, DemonstrationOptions demonstration)
    {
        (_time, _demonstration) = (time, demonstration);
        _soon = time.CreateTimer(_ => SummarizeDelayed(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public IEnumerable<LiveCluster> All => _all ?? List();

    /// <value>The fleet is large, and each replica records the traffic of its own agents only.</value>
    public bool IsDivided { get; set; }

    /// <value>How much history each cluster holds in memory.</value>
    public int HeldEvents =>
        Math.Clamp(AllHeldEvents / Math.Max(1, _count), ClusterPicture.ShownEvents, ClusterPicture.HeldEvents);

    /// <value>Worst first. It is made when somebody asks for it or follows it, so a report does not pay for it.</value>
    public IReadOnlyList<ClusterSummary> Overview => Summarize();

    public LiveCluster? Find(Guid id) => _clusters.GetValueOrDefault(id);

    public LiveCluster? Find(string name) => _byName.GetValueOrDefault(name);

    public Feed<IReadOnlyList<ClusterSummary>> WatchOverview()
    {
        Summarize();
        return _overview.Watch();
    }

    /// <summary>A new cluster, or a newer revision of one. Answers whether anything is newer than before.</summary>
    /// <param name="skippedSecrets">Those of the earlier revisions that this replica has not seen.</param>
    public bool Put(ClusterHead head, IEnumerable<string> enrolled, IReadOnlyList<string>? skippedSecrets = null)
    {
        LiveCluster? known;
        lock (_writing)
        {
            if (!_clusters.TryGetValue(head.Id, out known))
            {
                var first = new ClusterPicture(head, _demonstration.Controls(head.Name)) { DefaultRecipients = _defaultRecipients };
                var cluster = new LiveCluster(first.WithEnrolled(enrolled.ToHashSet(StringComparer.Ordinal)), _time, this);
                cluster.Hide(skippedSecrets ?? []);
                (_all, _count) = (null, _count + 1); // first: whoever finds the cluster also finds it in All
                _byName[head.Name] = _clusters[head.Id] = cluster;
                Changed();
            }
        }

        known?.Hide(skippedSecrets ?? []);
        return known?.Revised(head) ?? true;
    }

    public void Remove(Guid id)
    {
        LiveCluster? gone;
        lock (_writing)
        {
            if (!_clusters.TryRemove(id, out gone))
                return;
            _byName.TryRemove(KeyValuePair.Create(gone.Head.Name, gone));
            (_all, _count) = (null, _count - 1);
        }

        Changed();
        gone.Dispose();
    }

    /// <summary>Time has passed: verdicts that depend on it are given anew.</summary>
    public void Tick()
    {
        foreach (var cluster in All)
            cluster.Tick();
        if (_overview.HasReaders)
            Summarize();
    }

    public void Trouble(string? trouble)
    {
        foreach (var cluster in All)
            cluster.Trouble(trouble);
    }

    public void ShowDefaultRecipients(IReadOnlyList<string> shown)
    {
        lock (_writing)
            _defaultRecipients = shown;
        foreach (var cluster in All)
            cluster.ShowDefaultRecipients(shown);
    }

    public void Dispose()
    {
        _soon.Dispose();
        foreach (var cluster in All)
            cluster.Dispose();
    }

    /// <summary>Changes are collected for longer the more clusters there are, which bounds the overview's share of the processor.</summary>
    internal void Changed()
    {
        if (_overview.HasReaders && Interlocked.Exchange(ref _isSummarizingSoon, 1) == 0)
            _soon.Change(TimeSpan.FromMilliseconds(Math.Min(100 + (_count / 2), 1_000)), Timeout.InfiniteTimeSpan);
    }

    private LiveCluster[] List()
    {
        lock (_writing)
            return _all ??= [.. _clusters.Values];
    }

    private void SummarizeDelayed()
    {
        Volatile.Write(ref _isSummarizingSoon, 0);
        Summarize();
    }

    private IReadOnlyList<ClusterSummary> Summarize()
    {
        lock (_summarizing)
        {
            var now = _time.GetUtcNow();
            var summaries = ClusterJudge.WorstFirst(All.Select(c => c.Summary(now)));
            if (!Summaries.Same(summaries, _overview.Now))
                _overview.Publish(summaries);
            return summaries;
        }
    }
}
