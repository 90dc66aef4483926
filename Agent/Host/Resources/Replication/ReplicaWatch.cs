using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Replication;

/// <summary>Reports DRBD's state to the core, and keeps what the core concludes. Safe from any thread.</summary>
/// <param name="changed">A rating or a warning may have changed. It must not block.</param>
internal sealed class ReplicaWatch(string node, TimeProvider time, IEventSink events, Action<NodeInput> post, Action changed) : IDisposable
{
    /// <summary>A resynchronised copy stays excluded for this long at most.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>After a crash, DRBD may begin a short resynchronisation between the order to promote and the promotion.</summary>
    private static readonly TimeSpan LongestVerification = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, ReplicaStatus> _statuses = new(StringComparer.Ordinal);
    private volatile IReadOnlyList<WatchedDisk> _disks = [];
    private Worker? _worker;

    /// <value>False while the node observes: a frozen primary then waits for the predecessor, and not for this cluster.</value>
    public Func<bool> IsInCharge { get; init; } = () => true;

    public IEnumerable<string> Warnings => _disks.SelectMany(disk => (string?[])
    [
        ReplicaProblems.Loss(disk.Declared, StatusOf(disk)?.Record),
        (disk.Problem, disk.Drbd) is ({ } code, { } drbd) ? ReplicaProblems.Warning(code, disk.Declared, drbd, StatusOf(disk)) : null,
    ]).OfType<string>();

    public IEnumerable<WatchedDisk> DisksOf(string? group) => _disks.Where(disk => disk.Declared.Group == group);

    public ReplicaStatus? StatusOf(WatchedDisk disk) => _statuses.GetValueOrDefault(disk.Declared.Name);

    /// <summary>Called by one thread at a time.</summary>
    public void Follow(ClusterTopology topology)
    {
        _disks = [.. ReplicatedDisk.In(topology).Where(disk => disk.Nodes.Contains(node, StringComparer.Ordinal)).Select(Watched)];
        if (_disks.Count > 0 && _worker is null)
            (_worker = new Worker("replicas")).Post(Look);
    }

    /// <summary>Called on the loop's thread.</summary>
    public void Take(ReplicaStatus status)
    {
        if (_statuses.GetValueOrDefault(status.Record.Disk)?.Record.Data != status.Record.Data)
            _disks.FirstOrDefault(disk => disk.Declared.Name == status.Record.Disk)?.Reader.ExpireLineage();
        _statuses[status.Record.Disk] = status;
        changed();
    }

    public CopyRating Rate(string clone, int? score) => DiskOf(clone) is { } watched
        ? CopyRating.Of(score, node, StatusOf(watched), watched.Drbd?.State.Local ?? DiskState.Unusable)
        : new CopyRating(score, []);

    /// <summary>The last check before a promotion. The disk may have changed since the rating that led to the order.</summary>
    public CopyRating Verify(string clone)
    {
        if (DiskOf(clone) is not { } disk)
            return new CopyRating(Score: null, []);
        var isHeld = Polling.Until(IsHeld, LongestVerification, Interval);
        return Rate(clone, score: null) with { LacksData = !isHeld };

        bool IsHeld()
        {
            disk.Reader.ExpireLineage();
            var state = Observe(disk, asksToWrite: false)?.State ?? ReplicaState.Down;
            return StatusOf(disk)?.Record.Match(state) is null or DataMatch.Held;
        }
    }

    /// <summary>Reads DRBD's state now and passes it to the core.</summary>
    public DrbdStatus? Observe(WatchedDisk disk, bool asksToWrite)
    {
        var at = LeaseClock.Now;
        var drbd = asksToWrite ? disk.Reader.WithLastLineage(disk.Reader.Read()) : disk.Reader.ReadWithLineage();
        var state = drbd?.State ?? ReplicaState.Down;
        post(new ReplicaObserved(disk.Declared.Name, state, at, asksToWrite, time.GetUtcNow().ToUnixTimeSeconds()));
        return drbd;
    }

    public void Accept(WatchedDisk disk)
    {
        disk.Reader.ExpireLineage();
        Observe(disk, asksToWrite: false);
        post(new ReplicaAccepted(disk.Declared.Name));
    }

    public void Dispose() => _worker?.Dispose();

    private WatchedDisk? DiskOf(string clone) => _disks.FirstOrDefault(disk => disk.Declared.Resource.Name == clone);

    private WatchedDisk Watched(ReplicatedDisk declared)
    {
        var known = _disks.FirstOrDefault(disk => disk.Declared.Resource.Identity == declared.Resource.Identity
            && disk.Declared.Resource.Parameters.SequenceEqual(declared.Resource.Parameters)) ?? new WatchedDisk(declared);
        known.Declared = declared;
        return known;
    }

    private void Look()
    {
        foreach (var disk in _disks)
        {
            var before = (disk.Problem, disk.Drbd?.Disks);
            disk.Note(Observe(disk, asksToWrite: false));
            if (disk.Problem == NodeWarning.ReplicaFrozen && before.Problem != disk.Problem && IsInCharge())
            {
                events.Emit(EventKind.ReplicaFrozen, EventSeverity.Error, ("group", disk.Declared.Group),
                    ("resource", disk.Declared.Resource.Name),
                    ("detail", Sentence.Text(ReplicaProblems.Obstacle(disk.Declared, StatusOf(disk)))));
            }

            if (before != (disk.Problem, disk.Drbd?.Disks))
                changed();
        }

        _worker!.PostAt(LeaseClock.Now + Interval, Look);
    }
}
