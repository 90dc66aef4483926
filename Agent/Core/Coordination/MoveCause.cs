using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Why a group is stopped, started or migrated. <see cref="OrderCause"/> describes each value.</summary>
internal enum MoveCause
{
    FirstStart,
    NodeLost,
    ResourceFailed,
    Move,
    Standby,
    Failback,
    Constraint,
    Condition,
    Topology,
    Duplicate,
    Stopped,
}

internal static class MoveCauseCodes
{
    public static string Code(this MoveCause cause) => cause switch
    {
        MoveCause.FirstStart => OrderCause.FirstStart,
        MoveCause.NodeLost => OrderCause.NodeLost,
        MoveCause.ResourceFailed => OrderCause.ResourceFailed,
        MoveCause.Move => OrderCause.Move,
        MoveCause.Standby => OrderCause.Standby,
        MoveCause.Failback => OrderCause.Failback,
        MoveCause.Constraint => OrderCause.Constraint,
        MoveCause.Condition => OrderCause.Condition,
        MoveCause.Topology => OrderCause.Topology,
        MoveCause.Duplicate => OrderCause.Duplicate,
        MoveCause.Stopped => OrderCause.Stopped,
        _ => throw new ArgumentOutOfRangeException(nameof(cause)),
    };
}
