using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>Its disk: written, lost, restored from a backup, cloned.</summary>
public sealed partial class Machine
{
    /// <summary>A node of another cluster.</summary>
    internal const string Stranger = "stranger";

    private StatePersisted? _disk;
    private StatePersisted? _backup;
    private int _backupRevision;

    /// <value>A second machine with a copy of this one's disk, on the same cables.</value>
    public Machine? Clone { get; private set; }

    public bool IsClone { get; private init; }

    /// <value>The backup differs only in its terms and revision, so it is harmless at any moment even without forget-state.</value>
    public bool BackupIsOfUse => _backup is not null && _disk is not null && _backup.LongestGrant == _disk.LongestGrant
        && _backup.AbsentNodes.SequenceEqual(_disk.AbsentNodes) && _backup.Replicas.SequenceEqual(_disk.Replicas)
        && _backup.Watchdogs.SequenceEqual(_disk.Watchdogs) && _backup.Attributes == _disk.Attributes
        && _backup.Nodes.SequenceEqual(_disk.Nodes, StringComparer.Ordinal)
        && _backup.Grantees.SequenceEqual(_disk.Grantees) && (_backup.Votes?.Since, _backup.Votes?.PendingTerm) == (_disk.Votes?.Since, _disk.Votes?.PendingTerm) && !_disk.GrantsUnknown;

    public IReadOnlyList<ReplicaRecord> StoredReplicas => _disk?.Replicas ?? [];

    public AttributeRecord? StoredAttributes => OwnState?.Attributes;

    public VoteRecord? StoredVotes => OwnState?.Votes;

    private StatePersisted? OwnState => _disk?.Cluster == Guid.AllBitsSet ? null : _disk;

    /// <value>It refuses every write.</value>
    public bool DiskFails { get; private set; }

    /// <summary>As on a real host, an agent that has withdrawn starts again when the disk works.</summary>
    public void SetDisk(bool fails)
    {
        DiskFails = fails;
        if (fails || Agent is not { Core.Withdrawn: true })
            return;
        EndAgent();
        StartAgent();
    }

    public void Write(StatePersisted state) => _disk = state;

    /// <summary>As after <c>forget-state</c>: the revision stays.</summary>
    public void LoseDisk() => ReplaceDisk(state: null);

    /// <summary>It is enrolled anew, and so gets the newest revision.</summary>
    public void Reinstall()
    {
        LoseDisk();
        TakeRevision(cluster.Revisions.Count - 1);
    }

    /// <summary>The machine has served in a cluster with other voters, later terms and attributes of its own.</summary>
    public void BringForeignState()
    {
        Reinstall();
        var term = cluster.Views.HighestTerm + 5_000;
        var voters = new SortedDictionary<string, int>(StringComparer.Ordinal) { [name] = 1, [Stranger] = 2 };
        _disk = new StatePersisted(term, TimeSpan.FromMilliseconds(10))
        {
            Cluster = Guid.AllBitsSet,
            Votes = new VoteRecord(term << 16, new RuleRecord(cluster.Revisions.Count + 1, QuorumTraits.None, voters), 0, Pending: null),
            Attributes = new AttributeRecord(term, 1, AttributeTable.Empty),
        };
    }

    public void BackUp() => (_backup, _backupRevision) = (_disk, _revision);

    /// <param name="forgets">The operator runs <c>forget-state</c> before the agent starts.</param>
    public void Restore(bool forgets)
    {
        _revision = _backupRevision;
        ReplaceDisk(forgets ? null : _backup);
    }

    private void ReplaceDisk(StatePersisted? state)
    {
        cluster.Trace.Add(7, index);
        cluster.Trace.Write(name, $"DISK LOST");
        var replicas = StoredReplicas;
        (_disk, Standby) = (state, false);
        cluster.Attributes.DiskLost();
        cluster.Drbd?.RecordsLost(replicas);
        cluster.Voters.Forgot(this);
        cluster.Views.Forgotten(name);
    }

    public void StartClone()
    {
        Clone ??= new Machine(cluster, index, name) { IsClone = true, _disk = _disk, _revision = _revision, Keys = Keys, Lifetime = Lifetime };
        Clone.PowerOn(ratePpm: 0);
    }

    public void EndClone()
    {
        Clone?.PowerOff();
        Clone = null;
    }
}
