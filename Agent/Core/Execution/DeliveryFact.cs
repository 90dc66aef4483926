using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>What a node knows of one way by which a group's traffic comes to it: a VIP's route or attachment, or the probe port.</summary>
/// <param name="Reason">Only with Unable and Undelivered.</param>
public sealed record DeliveryFact(string Group, DeliveryState State, Sentence? Reason = null)
{
    /// <value>The failed test may be mistaken, so it does not rule the node out.</value>
    public bool IsGuess { get; init; }
}

/// <summary>The first three are those of a standby, and the others those of the owner.</summary>
public enum DeliveryState
{
    Untested,

    /// <summary>A test that draws no traffic has found no fault.</summary>
    Able,

    Unable,

    /// <summary>There is no result yet, or none can be had.</summary>
    Awaited,

    /// <summary>The VIP is announced or attached, or the port is open.</summary>
    Delivered,

    Undelivered,
}
