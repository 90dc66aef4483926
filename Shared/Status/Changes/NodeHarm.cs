using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>The harm that one node with the revision reports of itself. A standby shows a mistake before any client meets it.</summary>
internal sealed class NodeHarm(HarmBaseline before, HarmScope scope, ClusterView view)
{
    private readonly GroupActivity _activity = new(scope, view);
    private readonly HashSet<string> _known = new(before.Known, StringComparer.Ordinal);
    private readonly HashSet<string> _running = new(before.Running, StringComparer.Ordinal);
    private readonly HashSet<string> _altered = new(scope.Altered.Groups, StringComparer.Ordinal);

    public IEnumerable<HarmFinding> Findings(NodeReport report) =>
        [.. Failures(report), .. Conditions(report), .. Services(report), .. Warnings(report)];

    /// <summary>
    /// An agent clears the failures of a resource whose declaration changes, so a failure of such a resource is a new one.
    /// </summary>
    private IEnumerable<HarmFinding> Failures(NodeReport report)
    {
        foreach (var group in report.Groups)
        {
            var isNew = !_known.Contains(HarmBaseline.Fault("failed", report.Node, group.Group));
            if (group.State == GroupState.Blocked && isNew)
                yield return HarmFinding.Suspect($"{group.Group} cannot be stopped on {report.Node}: {Sentence.Reported(group.Error)}");
            else if ((group.Failures ?? group.FailCount) > 0 && group.State != GroupState.Blocked
                && _altered.Contains(group.Group) && _running.Contains(group.Group)
                && !(report.UptimeMs - group.FailedAtUptimeMs > scope.Age.TotalMilliseconds)
                && (isNew || scope.Altered.Resources.Contains(group.FailedResource, StringComparer.Ordinal)))
                yield return HarmFinding.Certain(new FailureWords(before, view).Of(group.Group, [report]));
        }
    }

    private IEnumerable<HarmFinding> Conditions(NodeReport report) =>
        from condition in report.Conditions
        where _altered.Contains(condition.Group) && _running.Contains(condition.Group)
            && !_known.Contains(HarmBaseline.Fault("unfit", report.Node, condition.Group))
        where condition.RulesOut || condition.State == ConditionState.Pending
        // A promotion score lapses while its clone restarts.
        let isScore = view.Group(condition.Group)?.Declared.Resources.Any(r => r is PrimaryResource && r.Name == condition.Name) == true
        where !isScore || !(report.Membership.Standby
            || view.Status.Topology.Nodes.Any(node => node.Name == report.Node && (node.Standby || node.Maintenance))) // it starts no copy
        select condition.State == ConditionState.Pending
            ? new HarmFinding(FindingKind.Pending, $"{condition.Name} has no result on {report.Node} yet")
            : new HarmFinding(isScore ? _activity.KindOfFault(condition.Group) : FindingKind.Certain, Unfit(report.Node, condition));

    private static Sentence Unfit(string node, ConditionReport condition)
    {
        var detail = Sentence.Reported(condition.Detail);
        if (condition.Kind == ConditionReport.ServedKind)
            return $"{condition.Group} was not served on {node} ({detail})";
        return $"{node} can no longer run {condition.Group}, because {condition.Name} fails ({detail})";
    }

    private IEnumerable<HarmFinding> Services(NodeReport report) =>
        from service in ServiceHealth.Doubtful(report, view.Status.Topology.VirtualServices, scope.Altered.Services)
        where before.Served.Contains(service.Service, StringComparer.Ordinal)
            && !_known.Contains(HarmBaseline.Fault("dead", report.Node, service.Service))
        let isAltered = scope.Altered.Services.Contains(service.Service, StringComparer.Ordinal)
        where service.IsDead ? !IsNewAndUndecided(service.Service) : isAltered
        let kindIfDead = isAltered ? FindingKind.Certain : FindingKind.Suspect
        select new HarmFinding(service.IsDead ? kindIfDead : FindingKind.Pending, NoServer(report, service.Service));

    private static Sentence NoServer(NodeReport report, string service) =>
        report.Checks.FirstOrDefault(c => c.Service == service && c is { State: CheckState.Down, Detail.Length: > 0 }) is { } failed
            ? (Sentence)$"no real server of {service} passes its check ({failed.RealServer}: {Sentence.Reported(failed.Detail)})"
            : $"no real server of {service} answers";

    /// <summary>A new service has no clients to lose, so only the checks of the directors that serve it count.</summary>
    private bool IsNewAndUndecided(string name) => before.NewServices.Contains(name, StringComparer.Ordinal)
        && (view.Services.FirstOrDefault(s => s.Declared.Name == name) is not { Director: not null } service
            || (service.Declared.Address is { } vip ? view.HoldersOf(vip) : [service.Director.Node])
                .Any(node => view.HealthOn(node, name).Taking(service.Declared).Any()));

    private IEnumerable<HarmFinding> Warnings(NodeReport report) =>
        from warning in report.Warnings
        let code = NodeWarning.CodeOf(warning)
        where !_known.Contains(HarmBaseline.Fault(code, report.Node))
        where code is NodeWarning.DuplicateAddress or NodeWarning.RouteShadowed ? _altered.Count > 0
            : code == NodeWarning.PathUnusable && scope.MayReplacePaths
                && view.Status.Topology.Paths.All(path => WarningDescriptors.Names(report.Warnings, code, path.Name))
        select HarmFinding.Certain($"{report.Node} warns: {Sentence.Reported(warning)}");
}
