using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>A warning about a database's copy has the remedy. The conditions and failures that follow from it would mislead.</summary>
internal static class CopyRules
{
    private static readonly string[] Codes = [NodeWarning.NoCurrentCopy, NodeWarning.CopyNeedsRebuild, NodeWarning.CopyBehind];

    /// <summary>Also on a node in standby, and while a copy connects to a new primary: it warns only if that takes long.</summary>
    public static bool Explains(ClusterView view, NodeReport? report, GroupView group, string? resource) =>
        report is not null && group.Declared.Resources.FirstOrDefault(r => r.Name == resource) is { } found && CloneOf(found) is { } clone
        && (Array.Exists(Codes, code => WarningDescriptors.Names(report.Warnings, code, clone))
            || (found is PrimaryResource && CopyView.On(view, report).Any(copy => copy.Resource == clone
                && (copy.State == "behind" || (copy.State == "stopped" && report.Membership.Standby)))));

    /// <summary>The resource is the role of a copy that is starting, or that waits for a primary to score it.</summary>
    public static bool IsJoining(ClusterView view, NodeReport report, GroupView group, string? resource) =>
        group.Declared.Resources.FirstOrDefault(r => r.Name == resource) is PrimaryResource role
        && CopyView.On(view, report).FirstOrDefault(copy => copy.Resource == role.Of) switch
        {
            { State: "starting" or "replicating" } => true,
            { State: "stopped" } => IsToStart(view, report, role.Of),
            { Running.Replicating: false } => group.Reports.Any(other => other.Report.State == GroupState.Starting),
            _ => false,
        };

    /// <summary>
    /// The failed copy or role is ruled out by its built-in condition. A cleanup cannot change that, and the node clears the failure
    /// itself when the condition passes.
    /// </summary>
    public static bool ClearsItself(NodeReport report, GroupView group, GroupReport failed) =>
        failed.State is GroupState.Failed or GroupState.Stopped or GroupState.Stopping
        && group.Declared.Resources.FirstOrDefault(r => r.Name == failed.FailedResource) is { } found && CloneOf(found) is not null
        && found.OnFail is not (FailureAction.Stop or FailureAction.Fence) && !group.AwaitsElection(report.Node, found.Name)
        && report.Conditions.Any(c => c is { Kind: ConditionReport.HostKind, State: ConditionState.Failing } && c.Name == found.Name);

    /// <summary>The keys of the warnings about the copies that the group runs or promotes.</summary>
    public static IEnumerable<string> KeysOf(GroupView group, string node) =>
        group.Declared.Resources.Select(CloneOf).OfType<string>().SelectMany(clone => KeysOf(clone, node));

    /// <summary>The keys of the problems that take a standby away from its primary.</summary>
    public static IEnumerable<string> MissingStandbys(ClusterView view, string? clone) => view.Status.Topology.Nodes.SelectMany(node =>
        KeysOf(clone, node.Name).Concat(Finding.Absence(node.Name)).Concat(Finding.Keys(node.Name, ProblemCode.NodeStandby)));

    /// <summary>The remedy for a group that is down because no copy is known to be current; null: that is not the cause.</summary>
    public static Sentence? RemedyFor(ClusterView view, GroupView group) =>
        view.Reports.SelectMany(report => report.Warnings).FirstOrDefault(warning => group.Declared.Resources.OfType<PrimaryResource>()
            .Any(role => WarningDescriptors.Names([warning], NodeWarning.NoCurrentCopy, role.Of))) is { } found
            ? WarningDescriptors.RemedyOf(found, view.Status.Topology)
            : null;

    /// <summary>The warning whose remedy applies to this one. A rebuild needs a primary, so the choice of one comes first.</summary>
    public static string FirstToMend(ClusterView view, string warning)
    {
        if (NodeWarning.CodeOf(warning) != NodeWarning.CopyNeedsRebuild)
            return warning;
        var clone = WarningDescriptors.Of(warning).ItemOf(warning) ?? "";
        return view.Reports.SelectMany(report => report.Warnings)
            .FirstOrDefault(other => WarningDescriptors.Names([other], NodeWarning.NoCurrentCopy, clone), warning);
    }

    private static bool IsToStart(ClusterView view, NodeReport report, string clone) =>
        view.Groups.FirstOrDefault(group => group.Declared.Resources.Any(r => r.Name == clone)) is { IsWanted: true, Plan: { } plan }
        && plan.Candidates.Any(c => c.Node == report.Node && c.Verdict == "chosen")
        && !report.Groups.Any(own => own.Group == plan.Group && own.NeedsCleanup());

    private static IEnumerable<string> KeysOf(string? clone, string node) => Codes.Select(code => ClusterProblem.KeyOf(code, node, clone));

    private static string? CloneOf(Resource resource) =>
        resource is OcfResource { Coordinated: true } ? resource.Name : (resource as PrimaryResource)?.Of;
}
