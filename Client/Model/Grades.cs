using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model;

/// <summary>Grades (good, warn, bad, unknown, plain) of the contracts' words.</summary>
public static class Grades
{
    public static string Of(EventSeverity severity) => severity switch
    {
        EventSeverity.Error => "bad",
        EventSeverity.Warning => "warn",
        _ => "plain",
    };

    public static string Of(ProblemSeverity severity) => severity switch
    {
        ProblemSeverity.Critical => "bad",
        ProblemSeverity.Warning => "warn",
        _ => "plain",
    };

    public static string Word(EventSeverity severity) => severity switch
    {
        EventSeverity.Error => "error",
        EventSeverity.Warning => "warning",
        EventSeverity.Info => "info",
        _ => "debug",
    };

    /// <summary>The severity of a word; null where there is none.</summary>
    public static EventSeverity? Severity(string? word) => word switch
    {
        "debug" => EventSeverity.Debug,
        "info" => EventSeverity.Info,
        "warning" => EventSeverity.Warning,
        "error" => EventSeverity.Error,
        _ => null,
    };

    public static string Of(ClientOutcome outcome) => outcome switch
    {
        { State: ServedState.NotServed } => "bad",
        { Seen: { FailsFor.Count: > 0 } or { LossyFor.Count: > 0 } } => "warn",
        { State: ServedState.Served } => "good",
        _ => "waiting",
    };

    public static string Of(ServiceLevel level) => level switch
    {
        ServiceLevel.Down or ServiceLevel.EstimatedDown => "bad",
        ServiceLevel.Partial => "warn",
        ServiceLevel.Served => "good",
        _ => "waiting",
    };

    /// <summary>The grade of a bar; none for a period without data.</summary>
    public static string Of(ServedTime time) => time switch
    {
        { OutageMs: >= 60_000 } => "bad",
        { OutageMs: > 0 } => "warn",
        (0, 0, 0) => "none",
        _ when time.UnverifiedMs > time.ServedMs => "unknown",
        _ => "good",
    };

    public static string Key(CopyView copy) => copy.State switch
    {
        "replicating" => "Copies_Replicating",
        "behind" => "Copies_Behind",
        "starting" => "Copies_Starting",
        "stopped" => "Copies_Stopped",
        "needs-rebuild" => "Copies_NeedsRebuild",
        _ => copy.Running is { Primary: true } ? "Copies_Primary" : "Copies_Secondary",
    };

    public static string Of(PathState state) => state switch
    {
        PathState.Up => "good",
        PathState.ReceiveOnly => "warn",
        PathState.Down => "bad",
        _ => "unknown",
    };

    public static string Word(PathState state) => state switch
    {
        PathState.Up => "up",
        PathState.ReceiveOnly => "receive-only",
        PathState.Down => "down",
        _ => "unknown",
    };

    public static string Of(GroupState state, bool isHeld = false) => state switch
    {
        _ when isHeld => "warn",
        GroupState.Started => "good",
        GroupState.Stopped => "plain",
        GroupState.Failed or GroupState.Blocked => "bad",
        _ => "warn",
    };

    public static string Word(GroupState state, bool isHeld = false) => state switch
    {
        _ when isHeld => "held",
        GroupState.Starting => "starting",
        GroupState.Started => "started",
        GroupState.Stopping => "stopping",
        GroupState.Failed => "failed",
        GroupState.Blocked => "blocked",
        _ => "stopped",
    };

    public static string OfCandidate(CandidateReport candidate) => (candidate.Verdict, candidate.Reason) switch
    {
        ("chosen", _) => "good",
        (_, "no-role" or "not-preferred" or "disabled" or "unmanaged" or "constraint" or "apart" or "with") => "plain", // as configured
        ("ruled-out", "standby" or "maintenance" or "not-ready") => "warn",
        ("ruled-out", _) => "bad",
        _ => "waiting",
    };

    public static string Of(OperationState state) => state switch
    {
        OperationState.Running => "busy",
        OperationState.Done => "good",
        OperationState.Failed => "bad",
        OperationState.RolledBack or OperationState.Cancelled => "warn",
        _ => "waiting",
    };

    public static string Of(ClusterOperation operation) => operation is { Shortfall: not null } ? "warn" : Of(operation.State);

    public static string Word(ClusterOperation operation) => operation is { Shortfall: not null } ? "incomplete" : Word(operation.State);

    public static string Word(OperationState state) => state switch
    {
        OperationState.Running => "running",
        OperationState.Done => "done",
        OperationState.Failed => "failed",
        OperationState.RolledBack => "rolled-back",
        OperationState.Cancelled => "cancelled",
        _ => "waiting",
    };
}
