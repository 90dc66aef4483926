using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>One node's copy of a coordinated clone, running or not.</summary>
/// <param name="State">replicating, behind, starting, stopped or needs-rebuild. Null for a primary, without one, or if unknown.</param>
public sealed record CopyView(string Node, string Resource, CopyReport? Running, string? State)
{
    public static IEnumerable<CopyView> On(ClusterView view, NodeReport report) =>
        from name in view.Groups.Where(clones => clones.Declared.OnEveryMember
                && clones.Plan?.Candidates.Any(c => c.Node == report.Node && c.Reason is not ("no-role" or "not-preferred")) == true)
            .SelectMany(clones => clones.Declared.Resources).Where(resource => resource is OcfResource { Coordinated: true })
            .Select(clone => clone.Name).Union((report.Copies ?? []).Select(copy => copy.Resource), StringComparer.Ordinal)
        let running = report.Copies?.FirstOrDefault(copy => copy.Resource == name)
        select new CopyView(report.Node, name, running, running switch
        {
            _ when WarningDescriptors.Names(report.Warnings, NodeWarning.CopyNeedsRebuild, name) => "needs-rebuild",
            null when report.Resources.Any(one => one.Resource == name && one.State == GroupState.Starting) => "starting",
            null => "stopped",
            { Replicating: true } => "replicating",
            { Replicating: false } when view.Reports.Any(r => r.Copies?.Any(c => c.Resource == name && c.Primary) == true) => "behind",
            _ => null,
        });
}
