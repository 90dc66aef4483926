using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Remedies;

/// <summary>The standbys that the command online cannot end. Heartbeats do not tell them from an operator's standby.</summary>
public static class StandbyCause
{
    public const string Declared = "declared";
    public const string Dismissed = "dismissed";
    internal const string OutOfService = "out-of-service";

    /// <summary>Null: if the node is in standby, online ends that. A revoked agent gets no commands, even before it is dismissed.</summary>
    public static string? Of(ClusterStatus status, string node)
    {
        if (status.Nodes.FirstOrDefault(other => other.Name == node) is { } agent && (agent is { Enrolled: false, Connected: false }
            || agent.Report?.Warnings.Any(warning => NodeWarning.CodeOf(warning) == NodeWarning.Dismissed) == true))
            return Dismissed;
        return status.Topology.Nodes.FirstOrDefault(other => other.Name == node) switch
        {
            { Standby: true, OutOfService.Standby: true } => OutOfService,
            { Standby: true } => Declared,
            _ => null,
        };
    }

    public static Sentence Remedy(string? cause, string node) => cause switch
    {
        Dismissed => ProblemRemedies.EnrolAgain(node),
        Declared => ProblemRemedies.EndDeclaredStandby(node),
        OutOfService => ProblemRemedies.ReturnToService(node),
        _ => ProblemRemedies.BringOnline(node),
    };

    /// <summary>The coordinator's plan with each cause as the candidate's condition, and as the remedy in the place of online.</summary>
    internal static PlacementReport AddTo(PlacementReport plan, ClusterStatus status) =>
        plan.Remedies.All(r => r.Action != OperationKind.Online) && plan.Candidates.All(c => c.Reason != "standby") ? plan : plan with
        {
            Candidates = [.. plan.Candidates.Select(c => c.Reason == "standby" ? c with { Condition = Of(status, c.Node) } : c)],
            Remedies = [.. plan.Remedies.Select(remedy => remedy is { Action: OperationKind.Online, Node: { } node }
                ? remedy with { Action = Of(status, node) ?? remedy.Action } : remedy)],
        };
}
