using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>The records of all replicated disks on this node. Every voter keeps them, also one that has no copy.</summary>
internal sealed class Replicas
{
    private readonly StepContext _step;
    private readonly ClusterConfig _cluster;
    private readonly PeerTable _peers;
    private readonly Electorate _quorum;
    private readonly ViewAgreement _views;
    private readonly PeerRecords _peerRecords;
    private readonly SortedDictionary<string, LocalReplica> _replicas = new(StringComparer.Ordinal);
    private IReadOnlyList<ReplicatedDisk> _disks = [];

    public Replicas(
        StepContext step, ClusterConfig cluster, PeerTable peers, Electorate quorum, ViewAgreement views, PeerRecords peerRecords,
        IReadOnlyList<ReplicaRecord> onDisk)
    {
        (_step, _cluster, _peers, _quorum) = (step, cluster, peers, quorum);
        (_views, _peerRecords, ToStore) = (views, peerRecords, onDisk);
        foreach (var record in onDisk)
            Add(record);
        ApplyRevision();
    }

    /// <summary>For heartbeats, by name.</summary>
    public ImmutableArray<ReplicaEntry> Entries { get; private set; } = [];

    public IReadOnlyList<ReplicaRecord> ToStore { get; private set; }

    /// <summary>Those of the topology's disks.</summary>
    public IReadOnlyList<IQuorumRegister> InUse { get; private set; } = [];

    /// <summary>A removed disk's record is kept while there is room, because a rollback may bring the disk back.</summary>
    public void ApplyRevision()
    {
        _disks = ReplicatedDisk.In(_cluster.Topology);
        foreach (var disk in _disks.Where(disk => !_replicas.ContainsKey(disk.Name)))
            Add(ReplicaRecord.None(disk.Name));
        var removed = _replicas.Keys.Except(_disks.Select(disk => disk.Name), StringComparer.Ordinal);
        foreach (var name in removed.Take(_replicas.Count - ReplicatedDisk.Most).ToList())
            _replicas.Remove(name);
        InUse = [.. _disks.Select(disk => _replicas[disk.Name].Register)];
        Publish();
    }

    public void Take(NodeInput input)
    {
        if (input is ReplicaObserved observed)
            _replicas.GetValueOrDefault(observed.Disk)?.Observe(observed);
        else if (input is ReplicaAccepted accepted && _disks.FirstOrDefault(disk => disk.Name == accepted.Disk) is { } disk)
            _replicas[disk.Name].Accept(disk);
    }

    public void Persisted(StatePersisted state)
    {
        foreach (var record in state.Replicas)
        {
            if (_replicas.TryGetValue(record.Disk, out var replica))
                replica.Register.OnDisk = record;
        }
    }

    /// <summary>True when <see cref="ToStore"/> has changed and must be written.</summary>
    public bool Advance()
    {
        if (_replicas.Count == 0)
            return false;
        foreach (var replica in _replicas.Values)
            replica.Register.AdoptLatest();
        foreach (var disk in _disks)
        {
            var replica = _replicas[disk.Name];
            if (_views.Coordinates && (_quorum.IsChanging || replica.Register.Record.Term < _quorum.LeastRecordTerm))
                replica.Register.Rewrite();
            replica.Advance(disk);
        }

        Publish();
        var records = Entries.Select(entry => entry.Record).Where(record => record.Term > 0);
        if (records.SequenceEqual(ToStore))
            return false;
        ToStore = [.. records];
        return true;
    }

    private void Add(ReplicaRecord record)
    {
        var register = new ReplicaRegister(_step, _cluster, _peers, _quorum, _views, _peerRecords, record);
        _replicas[record.Disk] = new LocalReplica(_step, _cluster, _peers, _views, register);
    }

    private void Publish()
    {
        var entries = _replicas.Values.Select(replica => replica.Register.Entry);
        if (entries.SequenceEqual(Entries))
            return;
        Entries = [.. entries];
        _step.Changed = true;
    }
}
