namespace ClusterPortal.Agent.Core.Fencing;

internal enum FenceReason
{
    Operator,
    StopFailed,
    Unresponsive,
}

internal static class FenceReasonCodes
{
    /// <summary>As in events and <see cref="FenceNode"/>.</summary>
    public static string Code(this FenceReason reason) => reason switch
    {
        FenceReason.Operator => "operator",
        FenceReason.StopFailed => "stop-failed",
        FenceReason.Unresponsive => "silent",
        _ => throw new ArgumentOutOfRangeException(nameof(reason)),
    };
}
