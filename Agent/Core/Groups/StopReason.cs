using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Why this node stops a group.</summary>
internal enum StopReason
{
    Ordered,
    LeaseLost,
    FilterExpired,

    /// <summary>Peers have accepted a later view without this node.</summary>
    Excluded,
    Standby,
    Shutdown,
    Revision,
    Failed,

    /// <summary>An operator restarts a clone that cannot restart in place.</summary>
    Operator,
    Unblocked,
    Cleanup,

    /// <summary>The agent found the group in an unknown state at its start.</summary>
    LeftOver,
    CopyElsewhere,
    Dismissed,
}

internal static class StopReasonCodes
{
    /// <summary>As in events and <see cref="StopGroup"/>.</summary>
    public static string Code(this StopReason reason) => reason switch
    {
        StopReason.Ordered => "ordered",
        StopReason.LeaseLost => "lease-lost",
        StopReason.FilterExpired => "gate-lost",
        StopReason.Excluded => "view-without-me",
        StopReason.Standby => "standby",
        StopReason.Shutdown => "agent-stopping",
        StopReason.Revision => "revision",
        StopReason.Failed => "failed",
        StopReason.Operator => "operator",
        StopReason.Unblocked => "unblocked",
        StopReason.Cleanup => "cleanup",
        StopReason.LeftOver => "left-over",
        StopReason.CopyElsewhere => "copy-elsewhere",
        StopReason.Dismissed => "dismissed",
        _ => throw new ArgumentOutOfRangeException(nameof(reason)),
    };
}
