namespace ClusterPortal.Agent.Core.Model;

/// <summary>What DRBD knows of a copy's data, in rising order.</summary>
public enum DiskState
{
    /// <summary>Detached, inconsistent or outdated.</summary>
    Unusable,

    /// <summary>Whole, but it started without its peers, so only the record can tell whether it missed writes.</summary>
    Consistent,

    UpToDate,
}

/// <summary>A replicated disk as one node sees it. Only a primary's view of its peers is never out of date.</summary>
public sealed record ReplicaState(DiskState Local, bool Primary)
{
    public static ReplicaState Down { get; } = new(DiskState.Unusable, Primary: false);

    /// <value>Every peer is connected and up to date.</value>
    public bool PeersUpToDate { get; init; }

    /// <value>Otherwise those that are, by host name.</value>
    public IReadOnlyList<string> UpToDatePeers { get; init; } = [];

    /// <value>Null: the disk is detached, or DRBD does not tell.</value>
    public DataLineage? Lineage { get; init; }

    public bool InSync => Local == DiskState.UpToDate && PeersUpToDate;
}

/// <param name="At">Before the state was read.</param>
/// <param name="AsksToWrite">DRBD's fence-peer handler waits for permission to write without the missing peers.</param>
/// <param name="UnixTime">The wall clock in seconds, for <see cref="ReplicaData.Since"/>.</param>
public sealed record ReplicaObserved(string Disk, ReplicaState State, Instant At, bool AsksToWrite, long UnixTime) : NodeInput;

/// <summary>An operator gives up the writes that this node's copy may lack, and makes it the only current one.</summary>
public sealed record ReplicaAccepted(string Disk) : NodeInput;
