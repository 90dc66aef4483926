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
        let nodes = Candidates(view, one).Where(view.IsReporting).Union(one.Owners, StringComparer.Ordinal).ToList()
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
            .Where(node => view.ReportOf(node)!.CutOver?.Watch is { Fault: null } || FailedScripts(view, node).Length > 0)
        : (group.Plan?.Candidates ?? []).Where(candidate => candidate.Verdict != "ruled-out").Select(candidate => candidate.Node);

    /// <summary>The keys of their problems. A link or a file says nothing about the service.</summary>
    private static IEnumerable<string> FailedChecks(ClusterView view, GroupView group, string node)
    {
        if (view.IsObserved)
            return FailedScripts(view, node).Any(script => Tracks(group, script)) ? Keys(node, ProblemCode.CannotTakeOver) : [];
        return from seen in view.ReportOf(node)?.Conditions ?? []
               where seen.Group == @group.Name && seen.State == ConditionState.Failing
               where @group.Declared.Conditions?.Any(declared => declared.Name == seen.Name && IsCheck(declared)) == true
               select ClusterProblem.KeyOf(ProblemCode.ConditionFailed, $"{@group.Name}/{seen.Name}");
    }

    private static bool IsCheck(NodeCondition condition) =>
        condition is not (InterfaceCondition or FileCondition) && condition.Leader != true;

    /// <summary>The import writes a script's name with hyphens, and adds a number to the variant of a second node.</summary>
    private static bool Tracks(GroupView group, string script)
    {
        var name = string.Concat(script.Select(c => char.IsAsciiLetterOrDigit(c) || c == '.' ? c : '-')).Trim('-', '.');
        return group.Declared.Conditions?.Any(one => IsCheck(one) && (one.Name == name || IsVariant(one.Name))) == true;

        bool IsVariant(string other) =>
            other.StartsWith(name + "-", StringComparison.Ordinal) && other[(name.Length + 1)..].All(char.IsAsciiDigit);
    }

    private static string[] FailedScripts(ClusterView view, string node) =>
        KeyedText.Of(view.ReportOf(node)?.CutOver?.Watch?.Fault) is { Key: "watch.script-fails", Args: [{ Text: { } names }] }
            ? names.Split(", ")
            : [];
}
