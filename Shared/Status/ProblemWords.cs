using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>A problem as <c>status</c> prints it.</summary>
public static class ProblemWords
{
    public static string Severity(ClusterProblem problem) => problem switch
    {
        { Severity: ProblemSeverity.Critical } => "critical",
        { Severity: ProblemSeverity.Warning } => "warning",
        _ => "info",
    };

    /// <summary>The problem is the absence of a node that was taken out of service and has handed everything over.</summary>
    public static bool IsPlannedAbsence(ClusterProblem problem) =>
        problem is { Code: ProblemCode.NodeLost } && problem.Data.GetValueOrDefault("reason") == OperationKind.OutOfService;

    /// <summary>The plan whose remedies would end this problem; null if the coordinator names none.</summary>
    public static PlacementReport? PlanOf(ClusterView view, ClusterProblem problem)
    {
        return problem is { Code: ProblemCode.GroupDown or ProblemCode.GroupBlocked }
            && view.Group(problem.Subject) is { Plan: { Remedies.Count: > 0 } plan } group
            && Diagnosis.CopyRules.RemedyFor(view, group) is null
                ? plan
                : null;
    }

    /// <summary>The remedy, with the command for its action.</summary>
    public static string Remedy(ClusterProblem problem)
    {
        const string program = "clusterportal";
        return problem.Remedy.Message + problem.Remedy.Action switch
        {
            { Kind: OperationKind.Move, Target: null } action => $" Run: {program} release {action.Group}",
            { Kind: OperationKind.Cleanup or OperationKind.Move } action => $" Run: {program} {action.Kind} {action.Group}",
            { Kind: OperationKind.ConfirmFenced } action => $" Run: {program} {action.Kind} {action.Target}",
            { Kind: OperationKind.Online or OperationKind.EndMaintenance } action => $" Run: {program} {action.Kind} {action.Node}",
            { Kind: OperationKind.InService } action => $" Run: {program} {action.Kind} {action.Node}",
            { Kind: OperationKind.Undrain } action => $" Run: {program} {action.Kind} {action.Service} {action.RealServer}",
            { Kind: OperationKind.TakeOver } action => $" Run: {program} {action.Kind}",
            _ => "",
        };
    }
}
