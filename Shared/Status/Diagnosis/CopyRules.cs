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

    private static IEnumerable<string> KeysOf(string? clone, string node) => Codes.Select(code => ClusterProblem.KeyOf(code, node, clone));

    private static string? CloneOf(Resource resource) =>
        resource is OcfResource { Coordinated: true } ? resource.Name : (resource as PrimaryResource)?.Of;
}
