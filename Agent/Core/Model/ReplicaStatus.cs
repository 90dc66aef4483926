namespace ClusterPortal.Agent.Core.Model;

/// <summary>Why a copy may not write without its peers.</summary>
public enum ReplicaObstacle
{
    None,

    /// <summary>No view with a majority of the votes is installed.</summary>
    NoMajority,

    /// <summary>Some peer's heartbeat has no entry for the record, so the driver must decide from the peers' reports.</summary>
    PeerWithoutEntry,

    /// <summary>Another member holds the primary role.</summary>
    PrimaryElsewhere,

    /// <summary>The record excludes this copy.</summary>
    Stale,

    /// <summary>The disk does not have the data that the record names.</summary>
    OtherData,

    /// <summary>Neither DRBD nor a majority's records show that this copy is current.</summary>
    Unverified,

    /// <summary>A majority has not stored the new record yet.</summary>
    Storing,
}

/// <summary>The status of this node's copy of a replicated disk has changed. Nothing is answered.</summary>
/// <param name="Granted">The latest request to write alone that may be granted, by its <see cref="ReplicaObserved.At"/>.</param>
/// <param name="LacksData">The disk is known not to have the data that the record names.</param>
public sealed record ReplicaStatus(ReplicaRecord Record, ReplicaObstacle Obstacle, Instant Granted, bool LacksData) : Effect
{
    /// <value>An absent voter may have a later record, which names other data than this secondary has.</value>
    public bool MayBeSuperseded { get; init; }

    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}
