using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Live;

/// <summary>A condition of the topology in the box of a node that checks it.</summary>
/// <param name="Word">Its state: pending, passing, failing or settling.</param>
/// <param name="Detail">The result that led to that state.</param>
public sealed record NodeCheck(string Group, string Name, string Grade, string Word, string Detail)
{
    /// <summary>The worst first. A node that does not report has none.</summary>
    public static IReadOnlyList<NodeCheck> On(ClusterView view, string node)
    {
        var checks =
            from condition in view.ReportOf(node)?.Conditions ?? []
            let owner = view.Group(condition.Group)
            where owner?.Declared.Conditions?.Any(declared => declared.Name == condition.Name) == true
            select Of(new(node, condition), owner!);
        return [.. checks.OrderBy(check => ClusterJudge.Rank(check.Grade))];
    }

    private static NodeCheck Of(ConditionRow row, GroupView group)
    {
        var isFollower = row.Condition.State == ConditionState.Failing && group.FollowsLeader(row.Condition.Name);
        return new(group.Name, row.Condition.Name, isFollower ? "plain" : row.Grade, row.Word, row.Condition.Detail);
    }
}
