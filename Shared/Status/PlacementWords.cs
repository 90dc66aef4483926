using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;

namespace ClusterPortal.Shared.Status;

/// <summary>Why a group waits and what to do about it, as <c>status</c> prints it.</summary>
public static class PlacementWords
{
    /// <summary>Null when the group waits for nothing.</summary>
    public static string? Wait(PlacementReport plan) => Sentence.TextOrNull(WaitReason(plan));

    /// <inheritdoc cref="Wait"/>
    public static Sentence? WaitReason(PlacementReport plan)
    {
        var on = plan.WaitingOn;
        return plan.WaitingFor switch
        {
            WaitReasons.Quorum => $"there is no quorum",
            WaitReasons.NoCandidate when on is not null => LostCopies(plan),
            WaitReasons.NoCandidate => $"no node may run it",
            WaitReasons.Cleanup => $"it is blocked on {on} and may still run there",
            WaitReasons.Fencing when plan.WaitRemainingMs is { } ms =>
                $"the confirmation that {on} is off has not taken effect yet ({ms / 1_000} s left)",
            WaitReasons.Fencing => $"it may still run on {on}, which is not fenced yet",
            WaitReasons.Copy => $"a copy that the cluster did not start runs on {on}",
            WaitReasons.Watchdog => $"the watchdog of {on} has not reset it yet",
            WaitReasons.LeaseGrants when plan.WaitRemainingMs is { } ms => $"the lease of {on} has not expired yet ({ms / 1_000} s left)",
            WaitReasons.LeaseGrants => $"the lease of {on} has not expired yet",
            WaitReasons.Maintenance => $"{on} is in maintenance",
            WaitReasons.Reports => $"{on} has not reported what it runs",
            WaitReasons.Revision => $"{on} has another revision",
            WaitReasons.Conditions => $"a condition on {on} has not passed yet",
            WaitReasons.Link => $"{on} has lost its network links, or listens for the owner because they have just returned",
            WaitReasons.Start => $"it is starting on {on}",
            WaitReasons.StopElsewhere => $"it is stopping on {on}",
            WaitReasons.Migration => $"it is migrating to {on}",
            WaitReasons.Dependency => $"{on} must start first",
            WaitReasons.Dependents or WaitReasons.Apart => $"{on} must stop first",
            null => null,
            var other => Sentence.Verbatim(other),
        };
    }

    /// <summary>What a failback of the group waits for; null when none waits.</summary>
    /// <param name="reports">The detail is in the report of the node that the group would return to.</param>
    public static string? Failback(PlacementReport plan, IEnumerable<NodeReport> reports)
    {
        if (plan.Candidates.FirstOrDefault(c => c.Reason == "not-ready") is not { Node: var node })
            return null;
        var cause = reports.Where(r => r.Node == node).SelectMany(r => r.Conditions)
            .Where(c => c.State is ConditionState.Settling or ConditionState.Pending).MaxBy(c => c.Group == plan.Group);
        var wait = (Sentence)$"{plan.Group} returns to {node} when that node is ready";
        return Sentence.Text(cause is null ? wait
            : $"{wait} ({cause.Name}: {(cause.Detail.Length > 0 ? (Sentence)$"{cause.Detail}" : $"no result yet")})");
    }

    /// <summary>Why the group would not fail over by itself, and the remedy; null when it would.</summary>
    public static string? Risk(PlacementReport plan)
    {
        if (plan.Risk is not { } risk)
            return null;
        var why = risk.Reason switch
        {
            FailoverRisk.OneNode => RiskRemedies.NoOtherNode,
            FailoverRisk.NoQuorum => RiskRemedies.NoQuorum,
            FailoverRisk.NoFencing => RiskRemedies.NoFencing(string.Join('/', risk.Nodes)),
            var other => Sentence.Verbatim(other),
        };
        var nodes = risk.Nodes.DefaultIfEmpty("").Select(Sentence.Verbatim).Aggregate((some, next) => (Sentence)$"{some} or {next}");
        return Sentence.Text($"{plan.Group} will not fail over by itself if {nodes} fails: {why}");
    }

    public static string Remedy(PlacementReport plan, RemedyReport remedy)
    {
        var (node, program) = (remedy.Node ?? "", "clusterportal");
        var isRetried = plan.WaitingFor == WaitReasons.NoCandidate && plan.Candidates.Any(c => c.Reason == "failed");
        var advice = PlacementRemedies.For(remedy, plan.Group);
        return Sentence.Text(remedy.Action switch
        {
            OperationKind.Cleanup when isRetried => PlacementRemedies.AwaitRetry(node),
            OperationKind.Cleanup => WithCommand(advice, program, remedy.Action, remedy.Group ?? plan.Group),
            OperationKind.ConfirmFenced => WithCommand(PlacementRemedies.ConfirmOff(node), program, remedy.Action, node),
            OperationKind.Online or OperationKind.EndMaintenance => WithCommand(advice, program, remedy.Action, node),
            _ => advice,
        });
    }

    /// <summary>The plan's remedies, with one for all nodes whose conditions fail.</summary>
    public static IEnumerable<RemedyReport> Remedies(PlacementReport plan)
    {
        var fixes = plan.Remedies.Where(remedy => remedy.Action == "fix-condition").ToList();
        var nodes = string.Join(", ", fixes.Select(fix => fix.Node));
        return plan.Remedies.Except(fixes.Skip(1)).Select(remedy => fixes.Contains(remedy) ? remedy with { Node = nodes } : remedy);
    }

    private static Sentence LostCopies(PlacementReport plan) =>
        plan.Remedies.Where(remedy => remedy.Action == "power-on").Select(remedy => remedy.Node).ToList() is [_, _, ..] nodes
            ? (Sentence)$"only {string.Join(", ", nodes)} have current copies"
            : $"{plan.WaitingOn} has the only current copy";

    private static Sentence WithCommand(Sentence advice, params string[] words) => $"{advice} Command: {string.Join(' ', words)}";
}
