using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>Finds the revisions whose rollout was rolled back. The revision that undid one names it in its reason.</summary>
internal static class Rollbacks
{
    public static bool HaveUndone(RevisionInfo revision, IEnumerable<RevisionInfo> all)
    {
        var number = revision.Number.ToString(CultureInfo.InvariantCulture);
        return all.Where(later => later.Number > revision.Number)
            .Any(later => later.KeyedWhy is { Key: "rollout.rollback-reason", Args: [var undone, ..] } && undone.Text == number);
    }
}
