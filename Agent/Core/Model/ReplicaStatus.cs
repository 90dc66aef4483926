namespace ClusterPortal.Agent.Core.Model;

/// <summary>Why a copy may not write without its peers.</summary>
public enum ReplicaObstacle
{
    None,

    /// <summary>No view with a majority of the votes is installed.</summary>
    NoMajority,

    /// <summary>Some node's agent keeps no records, so the driver must apply the rule of 0.2.0.</summary>
    OlderAgent,

    /// <summary>Another member holds the primary role.</summary>
    PrimaryElsewhere,

    /// <summary>The record excludes this copy.</summary>
    Stale,

    /// <summary>Neither DRBD nor a majority's records show that this copy is current.</summary>
    Unverified,

    /// <summary>A majority has not stored the new record yet.</summary>
    Storing,
}

/// <summary>The status of this node's copy of a replicated disk has changed. Nothing is answered.</summary>
/// <param name="Granted">The latest request to write alone that may be granted, by its <see cref="ReplicaObserved.At"/>.</param>
public sealed record ReplicaStatus(ReplicaRecord Record, ReplicaObstacle Obstacle, Instant Granted) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}
