using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>
/// Judges the resources that a change adds to a group which serves. One that cannot start costs no client at first. Left in the
/// topology, it would keep the whole group down after a later edit or restart.
/// </summary>
internal sealed class AddedResources(ClusterView before, ServedParts kept)
{
    private readonly HashSet<string> _earlier =
        [with(StringComparer.Ordinal), .. before.Groups.SelectMany(group => group.Enabled.Resources).Select(resource => resource.Name)];

    public IEnumerable<HarmFinding> Findings(ClusterView now) =>
        from serving in now.Groups
        where serving.IsWanted && kept.HasPartOf(serving)
        from owner in serving.Reports
        where owner.Report is { RunsUpTo: not null, DeferredEdit: null }
        from resource in serving.Enabled.Resources.Except(owner.Report.ResourcesInService(serving.Enabled))
        where !_earlier.Contains(resource.Name)
        let finding = FindingOf(now.ReportOf(owner.Node)!, owner.Report, resource.Name)
        where finding is not null
        select finding;

    /// <summary>Null: the resource starts, or waits for one before it.</summary>
    private static HarmFinding? FindingOf(NodeReport owner, GroupReport report, string resource)
    {
        var need = owner.Conditions.Where(one => one.Kind == ConditionReport.HostKind)
            .FirstOrDefault(one => one.Group == report.Group && one.Name == resource);
        if (report.FailedResource == resource && report.Error is { } error)
            return Failed(error);
        if (need is { RulesOut: true })
            return Failed(need.Detail);
        return need is { State: ConditionState.Pending }
            ? new(FindingKind.Pending, $"{report.Group} is still starting on {owner.Node}", Loss.Service)
            : null;

        HarmFinding Failed(string? why) => new(FindingKind.Suspect,
            $"{report.Group} failed to start on {owner.Node}, at resource {resource}: {Sentence.Reported(why)}", Loss.Service);
    }
}
