using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Outages;

/// <summary>Sorts the words of <see cref="FailoverStory.Cause"/>.</summary>
public static class MoveCauses
{
    /// <summary>The group was down before the cluster decided to move it.</summary>
    public static bool IsFault(string cause) =>
        cause is OrderCause.NodeLost or OrderCause.ResourceFailed or EventKind.LeaseLost or EventKind.QuorumLost
            or EventKind.NodeStoodStill;

    public static bool IsPlanned(string? cause) => cause is OrderCause.Move or OrderCause.Standby or OrderCause.Failback
        or OrderCause.Constraint or OrderCause.Topology or OperationKind.Restart or OperationKind.Drill;
}
