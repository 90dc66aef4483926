using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>
/// Groups whose service fails its check on the owner and on every other node. A check with a weight leaves the VIP up, and the answer to
/// a ping would then hide the outage.
/// </summary>
internal static class FailingChecks
{
    /// <summary>The reason of the problem <c>not-served</c>.</summary>
    public const string Reason = "checks";

    public static IEnumerable<Finding> Of(ClusterView view) =>
        from one in view.Groups
        where one is { IsWanted: true, Owners.Count: > 0, Declared.OnEveryMember: false } && one.Addresses.Any()
        where one.Owners.All(owner => FailedChecks(view, one, owner).Any()) && !IsTested(view, one)
        let nodes = Candidates(view, one).Union(one.Owners, StringComparer.Ordinal).ToList()
        where nodes.TrueForAll(node => FailedChecks(view, one, node).Any())
        select new Finding(ProblemCode.NotServed, ProblemSeverity.Critical, SubjectKind.Group, one.Name,
            $"{Some(one.Addresses)} is not served. Its check fails on every node that could run it: {Some(nodes)}.",
            ProblemRemedies.FixCondition(Some(nodes)))
        {
            Nodes = one.Owners,
            Data = [("address", one.Addresses.First()), ("group", one.Name), ("observers", Names(nodes)), ("reason", Reason)],
            Suspects = [.. nodes.SelectMany(node => FailedChecks(view, one, node))],
        };

    /// <summary>A test of the service itself, at the VIP, knows better. If it fails, another rule says so.</summary>
    private static bool IsTested(ClusterView view, GroupView group) => view.Served.All.Any(seen => seen.Group == group.Name
        && seen is { State: ServedState.NotServed } or { State: ServedState.Served, Evidence: > ServedEvidence.Ping });

    private static IEnumerable<string> Candidates(ClusterView view, GroupView group) => view.IsObserved
        ? group.Reports.Select(on => on.Node)
            .Where(node => view.ReportOf(node)!.CutOver?.Watch is { Fault: null } || HasFailedScript(view, node))
        : (group.Plan?.Candidates ?? []).Where(candidate => candidate.Verdict != "ruled-out").Select(candidate => candidate.Node);

    /// <summary>The keys of their problems. A link or a file says nothing about the service.</summary>
    private static IEnumerable<string> FailedChecks(ClusterView view, GroupView group, string node)
    {
        if (view.IsObserved)
            return HasFailedScript(view, node) && TracksScript(group) ? Keys(node, ProblemCode.CannotTakeOver) : [];
        return from seen in view.ReportOf(node)?.Conditions ?? []
               where seen.Group == @group.Name && seen.State == ConditionState.Failing
               where @group.Declared.Conditions?.Any(declared => declared.Name == seen.Name && IsCheck(declared)) == true
               select ClusterProblem.KeyOf(ProblemCode.ConditionFailed, $"{@group.Name}/{seen.Name}");
    }

    private static bool IsCheck(NodeCondition condition) =>
        condition is not (InterfaceCondition or FileCondition) && condition.Leader != true;

    private static bool TracksScript(GroupView group) => group.Declared.Conditions?.Any(IsCheck) == true;

    private static bool HasFailedScript(ClusterView view, string node) =>
        KeyedText.Of(view.ReportOf(node)?.CutOver?.Watch?.Fault)?.Key == "watch.script-fails";
}
