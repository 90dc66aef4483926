using System.Globalization;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Diagnosis;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>The lines of <c>status</c> that say why groups are where they are, and what to do when one waits.</summary>
internal static class PlacementText
{
    public static IEnumerable<(string Name, string Value)> Of(NodeReport report, PeerReports peers, ClusterView? view)
    {
        foreach (var condition in report.Conditions)
        {
            var isLastResort = condition is { Kind: ConditionReport.ServedKind } or { Kind: ConditionReport.ServersKind, RulesOut: true };
            var effect = isLastResort ? ", makes this node the last resort"
                : condition.RulesOut ? ", rules this node out" : Weight(condition.Weight);
            var detail = condition.Detail.Length > 0 ? ": " + DetailOf(condition, report, view) : "";
            yield return ("condition",
                $"{condition.Group} {condition.Name} {condition.State.ToString().ToLowerInvariant()}{effect}{detail}");
        }

        foreach (var target in view is null ? [] : Wording.FailingTargets(view))
            yield return ("target", target);
        foreach (var line in peers.Reports.SelectMany(peer => Elsewhere(peer, view)))
            yield return ("elsewhere", line);
        foreach (var node in peers.Silent)
            yield return ("elsewhere", $"{node} does not answer (perhaps no UDP path): run status there");
        foreach (var plan in view?.Groups.Select(group => group.Plan).OfType<PlacementReport>() ?? [])
        {
            if (plan.Candidates.Any(c => c.Condition is not null || c.Weight is not null) || plan.WaitingFor == WaitReasons.NoCandidate)
                yield return ("placement", $"{plan.Group}: {string.Join("; ", plan.Candidates.Select(Candidate))}");
            if (PlacementWords.Failback(plan, [report, .. peers.Reports]) is { } failback)
                yield return ("failback", failback);
            if (PlacementWords.Risk(plan) is { } risk)
                yield return ("risk", risk);
            if (plan.WaitingFor is not { } reason)
                continue;
            yield return ("waiting", $"{plan.Group} for {reason} {plan.WaitingOn}".TrimEnd() + $": {PlacementWords.Wait(plan)}");
            // That problem has the remedy; the plan knows only of a failing condition.
            var awaitsCopy = reason == WaitReasons.NoCandidate && view!.Problems.Any(problem => problem.Code == NodeWarning.NoCurrentCopy)
                && view.Group(plan.Group)!.Declared.Resources.Any(resource => resource is PrimaryResource);
            foreach (var remedy in awaitsCopy ? [] : PlacementWords.Remedies(plan))
                yield return ("remedy", $"{plan.Group}: {PlacementWords.Remedy(plan, remedy, throughPortal: false)}");
        }
    }

    private static string DetailOf(GroupReport group) => Wording.HoldLeft(group) + (group.Error is { } error ? ": " + error : "");

    /// <summary>"stopped" alone would read like a fault on a healthy standby.</summary>
    public static string StateOf(GroupReport group, ClusterView? view) =>
        group is { State: GroupState.Stopped, Error: null } && view?.Group(group.Group)?.Owners is [_, ..] owners
            ? $"stopped here, and runs on {string.Join(", ", owners)}"
            : Wording.State(group) + DetailOf(group);

    private static IEnumerable<string> Elsewhere(NodeReport peer, ClusterView? view) =>
    [
        .. peer.Groups.Where(g => g.State != GroupState.Stopped || g.Error is not null)
            .Select(g => $"{g.Group} {Wording.State(g)} on {peer.Node}{DetailOf(g)}"),
        .. peer.Conditions.Where(c => c.State == ConditionState.Failing)
            .Select(c => c.Kind == ConditionReport.ServedKind ? $"{c.Group} was not served on {peer.Node}: {c.Detail}"
                : $"{c.Group} condition {c.Name} fails on {peer.Node}: {DetailOf(c, peer, view)}"),
    ];

    private static string DetailOf(ConditionReport condition, NodeReport report, ClusterView? view) =>
        view?.Group(condition.Group) is { } group && CopyRules.WordsOfJoining(view, report, group, condition) is { } words
            ? words.ToString()
            : condition.Detail;

    private static string Weight(int? weight) =>
        weight is null or 0 ? "" : string.Create(CultureInfo.InvariantCulture, $", weight {weight:+0;-0}");

    private static string Candidate(CandidateReport candidate) => candidate.Score is { } score
        ? string.Create(CultureInfo.InvariantCulture, $"{candidate.Node} {candidate.Verdict} (score {score}{Weight(candidate.Weight)})")
        : $"{candidate.Node} {candidate.Verdict} ({$"{candidate.Reason} {candidate.Condition}".TrimEnd()})";
}
