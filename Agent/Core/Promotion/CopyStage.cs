using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>What a copy is, and what each action or monitor makes of it. A failed copy keeps its role until it has been stopped.</summary>
internal readonly record struct CopyStage(CopyRole Role, bool Failed)
{
    public static readonly CopyStage Stopped = new(CopyRole.Stopped, Failed: false);
    public static readonly CopyStage Secondary = new(CopyRole.Secondary, Failed: false);
    public static readonly CopyStage Primary = new(CopyRole.Primary, Failed: false);
    public static readonly CopyStage FailedSecondary = new(CopyRole.Secondary, Failed: true);
    public static readonly CopyStage FailedPrimary = new(CopyRole.Primary, Failed: true);

    public CopyStage AfterSuccess(CopyAction action, bool isCoordinated) => action switch
    {
        CopyAction.Promote => Primary,
        CopyAction.Stop => Stopped,
        // The other copies must see a stop before a failed one counts again.
        CopyAction.Demote when Failed && isCoordinated => FailedSecondary,
        _ => Secondary,
    };

    /// <summary>A start or promotion that fails may have got half way.</summary>
    public CopyStage AfterFailure(CopyAction action) => action switch
    {
        CopyAction.Start => FailedSecondary,
        CopyAction.Promote => FailedPrimary,
        _ => this with { Failed = true },
    };

    /// <param name="isHeld">A group answers for the copy's primary role.</param>
    public CopyStage AfterMonitor(AgentResult monitor, bool isHeld) => monitor.ExitCode switch
    {
        OcfExit.Running or OcfExit.Degraded => Secondary,
        // Somebody other than the cluster has promoted it.
        OcfExit.Promoted or OcfExit.DegradedPromoted when Role == CopyRole.Secondary && !isHeld => FailedPrimary,
        OcfExit.Promoted or OcfExit.DegradedPromoted => Primary,
        OcfExit.FailedPromoted => FailedPrimary,
        _ when Role != CopyRole.Stopped => this with { Failed = true },
        OcfExit.NotRunning => Stopped,
        _ when monitor.Word.CannotRun => Stopped,
        _ => FailedSecondary,
    };
}
