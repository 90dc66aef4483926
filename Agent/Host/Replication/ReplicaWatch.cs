using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Replication;

/// <summary>Reports DRBD's state to the core, and keeps what the core concludes. Safe from any thread.</summary>
/// <param name="changed">A rating or a warning may have changed. It must not block.</param>
internal sealed class ReplicaWatch(string node, IEventSink events, Action<NodeInput> post, Action changed) : IDisposable
{
    /// <summary>A resynchronised copy stays excluded for this long at most.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, ReplicaStatus> _statuses = new(StringComparer.Ordinal);
    private volatile IReadOnlyList<WatchedDisk> _disks = [];
    private Worker? _worker;

    public IEnumerable<string> Warnings => _disks.Select(disk => (disk.Problem, disk.Drbd) is ({ } code, { } drbd)
        ? ReplicaProblems.Warning(code, disk.Declared, drbd, StatusOf(disk))
        : null).OfType<string>();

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
        _statuses[status.Record.Disk] = status;
        changed();
    }

    public CopyRating Rate(string clone, int? score) => _disks.FirstOrDefault(disk => disk.Declared.Resource.Name == clone) is { } watched
        ? CopyRating.Of(score, node, StatusOf(watched)?.Record, watched.Drbd?.State.Local ?? DiskState.Unusable)
        : new CopyRating(score, []);

    /// <summary>Reads DRBD's state now and passes it to the core.</summary>
    public DrbdStatus? Observe(WatchedDisk disk, bool asksToWrite)
    {
        var at = LeaseClock.Now;
        var drbd = disk.Reader.Read();
        post(new ReplicaObserved(disk.Declared.Name, drbd?.State ?? ReplicaState.Down, at, asksToWrite));
        return drbd;
    }

    public void Accept(WatchedDisk disk) => post(new ReplicaAccepted(disk.Declared.Name));

    public void Dispose() => _worker?.Dispose();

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
            if (disk.Problem == NodeWarning.ReplicaFrozen && before.Problem != disk.Problem)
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
