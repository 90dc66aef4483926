namespace ClusterPortal.Agent.Core.Model;

/// <summary>The numbers are those of the wire format.</summary>
public enum FenceReason
{
    Operator,
    StopFailed,
    Unresponsive,

    /// <summary>The node is lost with the only current copy of a replicated disk, so it must boot again.</summary>
    CurrentCopy,
}

internal static class FenceReasonCodes
{
    /// <summary>As in events and <see cref="FenceNode"/>.</summary>
    public static string Code(this FenceReason reason) => reason switch
    {
        FenceReason.Operator => "operator",
        FenceReason.StopFailed => "stop-failed",
        FenceReason.Unresponsive => "silent",
        FenceReason.CurrentCopy => "current-copy",
        _ => throw new ArgumentOutOfRangeException(nameof(reason)),
    };
}
