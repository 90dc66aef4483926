using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>Follows the groups whose resources a change has edited, until their monitors have had their say.</summary>
internal sealed class EditedGroups(ClusterView before, TopologyPlan plan)
{
    private readonly HashSet<string> _names = NamesIn(plan, below: ["resources"]);
    private readonly HashSet<string> _addedOrRenamed = NamesIn(plan, below: []);
    private readonly HashSet<(string Node, string Group, long AtUptimeMs)> _failures = [];

    /// <summary>An appended resource starts while all is well, and its first monitor comes later. Retries could last for ever.</summary>
    public bool AreStarting(ClusterView now) => now.Reports.SelectMany(report => report.Groups)
        .Any(group => group is { State: GroupState.Starting, FailCount: 0 } && _names.Contains(group.Group));

    /// <summary>
    /// A group that served has failed since the last call. It may have restarted between two looks, so only the time of its failure tells.
    /// An appended resource that fails to start does not count, because the rest of its group runs on.
    /// </summary>
    public bool HasNewFailure(ClusterView now, ServedParts kept)
    {
        var failures = from edited in now.Groups
                       where _names.Contains(edited.Name) || _addedOrRenamed.Contains(edited.Name)
                       where edited.IsWanted && kept.HasPartOf(edited)
                       from one in edited.Reports
                       where one.Report is { RunsUpTo: null, FailedResource: not null, FailedAtUptimeMs: not null }
                       where one.Report.FailedAtUptimeMs != EarlierFailure(one.Node, edited.Name)
                       select (one.Node, edited.Name, one.Report.FailedAtUptimeMs!.Value);
        var known = _failures.Count;
        _failures.UnionWith(failures);
        return _failures.Count > known;
    }

    /// <param name="below">The first step of a change's pointer after the group's name, if it has any.</param>
    private static HashSet<string> NamesIn(TopologyPlan plan, string[] below) => plan.Changes.Select(change => change.Pointer.Split('/'))
        .Where(path => path is [_, "groups", _, ..] && path.Skip(3).Take(1).SequenceEqual(below, StringComparer.Ordinal))
        .Select(path => path[2]).ToHashSet(StringComparer.Ordinal);

    private long? EarlierFailure(string node, string group) =>
        before.ReportOf(node)?.Groups.FirstOrDefault(report => report.Group == group)?.FailedAtUptimeMs;
}
