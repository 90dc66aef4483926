using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>The lines of <c>status</c> that say why groups are where they are, and what to do when one waits.</summary>
internal static class PlacementText
{
    /// <param name="withScores">Also the placement of a group whose conditions only add weights, or rule out no working node.</param>
    public static IEnumerable<StatusLine> Of(ClusterView view, bool withScores)
    {
        foreach (var target in Wording.FailingTargets(view))
            yield return new("target", target);
        foreach (var group in view.Groups)
        {
            if (group.Plan is not { } plan)
                continue;
            var isHindered = plan.WaitingFor == WaitReasons.NoCandidate || group.Unfit.Any(candidate => candidate.Condition is not null);
            if (isHindered || (withScores && plan.Candidates.Any(c => c.Condition is not null || c.Weight is not null)))
                yield return new("placement", $"{plan.Group}: {string.Join("; ", plan.Candidates.Select(Candidate))}");
            if (PlacementWords.Failback(plan, view.Reports) is { } failback)
                yield return new("failback", failback);
            var isProblem = view.Problems.Any(one => one.Code == ProblemCode.ManualFailover && one.Subject == group.Name);
            if (!isProblem && PlacementWords.Risk(plan) is { } risk)
                yield return new("risk", risk);
            foreach (var line in Waiting(view, group, plan))
                yield return line;
        }
    }

    public static string Weight(int? weight) =>
        weight is null or 0 ? "" : string.Create(CultureInfo.InvariantCulture, $", weight {weight:+0;-0}");

    private static IEnumerable<StatusLine> Waiting(ClusterView view, GroupView group, PlacementReport plan)
    {
        if (plan.WaitingFor is not { } reason)
            yield break;
        yield return new("waiting", $"{plan.Group} for {reason} {plan.WaitingOn}".TrimEnd() + $": {PlacementWords.Wait(plan)}");
        // That problem has the remedy; the plan knows only of a failing condition.
        var awaitsCopy = reason == WaitReasons.NoCandidate && view.Problems.Any(problem => problem.Code == NodeWarning.NoCurrentCopy)
            && group.Declared.Resources.Any(resource => resource is PrimaryResource);
        foreach (var remedy in awaitsCopy ? [] : PlacementWords.Remedies(plan))
            yield return new("remedy", $"{plan.Group}: {PlacementWords.Remedy(plan, remedy)}");
    }

    private static string Candidate(CandidateReport candidate) => candidate.Score is { } score
        ? string.Create(CultureInfo.InvariantCulture, $"{candidate.Node} {candidate.Verdict} (score {score}{Weight(candidate.Weight)})")
        : $"{candidate.Node} {candidate.Verdict} ({$"{candidate.Reason} {candidate.Condition}".TrimEnd()})";
}
