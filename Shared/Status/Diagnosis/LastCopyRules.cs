using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Says what the next failure would do to a PostgreSQL database that has no copy to spare.</summary>
internal static class LastCopyRules
{
    public static IEnumerable<Finding> Of(ClusterView view)
    {
        foreach (var group in view.Groups)
        {
            foreach (var clone in group.Declared.Resources.OfType<OcfResource>().Where(clone => clone.Coordinated == true))
            {
                if (Judge(view, group.Name, clone) is { } finding)
                    yield return finding with { Item = clone.Name };
            }
        }
    }

    private static Finding? Judge(ClusterView view, string group, OcfResource clone)
    {
        var copies = view.Reports.SelectMany(report => report.Copies ?? [], (report, copy) => (report.Node, Copy: copy))
            .Where(one => one.Copy.Resource == clone.Name).ToList();
        if (copies.Find(one => one.Copy.Primary) is not { Node: { } node, Copy: var primary })
            return null;
        if (primary.Alone == true)
        {
            var remedy = primary.SettingRefusal is { } refusal ? ProblemRemedies.EndRefusal(refusal) : ProblemRemedies.RestoreStandby;
            return new(ProblemCode.LastCopy, ProblemSeverity.Warning, SubjectKind.Group, group,
                $"Only {node} has the current data of {clone.Name}, so no other copy can take over.", remedy)
            { Nodes = [node], Suspects = CopyRules.MissingStandbys(view, clone.Name) };
        }

        var isUndecided = clone is { Type: "pgsqlms", CommitAlone: null } && !Commits.MayCommitAlone(view, clone.Name);
        if (!isUndecided || primary.NeededStandbys != copies.Count(one => one.Copy.Replicating == true))
            return null;
        var needed = Finding.Names(copies.Where(one => one.Copy.Primary || one.Copy.Replicating == true).Select(one => one.Node));
        return new(ProblemCode.LastCopy, ProblemSeverity.Info, SubjectKind.Group, group,
            $"{clone.Name} commits nothing after the loss of any one of {needed}.",
            ProblemRemedies.AllowLoneCommits($"/groups/{group}/resources/{clone.Name}/commitAlone"))
        { Nodes = [node] };
    }
}
