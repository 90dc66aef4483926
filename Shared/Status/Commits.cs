using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>Whether a database that waits for its standbys would still commit with fewer copies.</summary>
public static class Commits
{
    /// <summary>Null: it would, or it does not commit now either.</summary>
    /// <param name="stays">By node: its copy still runs afterwards.</param>
    public static Sentence? WouldStop(ClusterView view, string clone, Func<string, bool> stays)
    {
        ArgumentNullException.ThrowIfNull(view);
        var current = view.Reports.SelectMany(report => report.Copies ?? [], (report, copy) => (report.Node, Copy: copy))
            .Where(one => one.Copy.Resource == clone && (one.Copy.Primary || one.Copy.Replicating == true)).ToList();
        return current.Max(one => one.Copy.NeededStandbys) is { } needed && current.Count > needed
            && current.Count(one => stays(one.Node)) <= needed
            ? (Sentence)$"Writes to {clone} stop, because too few replicating standbys are left to confirm a commit."
            : null;
    }
}
