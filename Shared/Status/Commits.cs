using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>Whether a database that waits for its standbys would still commit with fewer copies.</summary>
public static class Commits
{
    /// <summary>Null: it would, or it does not commit now either.</summary>
    /// <param name="stays">By node: its copy still runs afterwards.</param>
    public static Sentence? WouldStop(ClusterView view, string clone, Func<string, bool> stays)
    {
        ArgumentNullException.ThrowIfNull(view);
        if (MayCommitAlone(view.Status.Topology, clone))
            return null;
        var running = view.Reports.SelectMany(report => report.Copies ?? [], (report, copy) => (report.Node, Copy: copy))
            .Where(one => one.Copy.Resource == clone).ToList();
        var counted = running.FindAll(one => one.Copy.Primary || one.Copy.Replicating == true);
        if (counted.Max(one => one.Copy.NeededStandbys) is not { } needed)
            return null;

        // A primary that commits with too few replicating standbys depends on those that receive its log without replaying it.
        var commitsNow = !view.Reports.Any(report => WarningDescriptors.Names(report.Warnings, NodeWarning.CannotCommit, clone));
        if (counted.Count <= needed && commitsNow)
            counted = running;

        if (counted.Count <= needed || counted.Count(one => stays(one.Node)) > needed)
            return null;
        return $"Writes to {clone} stop, because too few replicating standbys are left to confirm a commit.";
    }

    private static bool MayCommitAlone(ClusterTopology topology, string clone) => topology.Groups.SelectMany(group => group.Resources)
        .Any(resource => resource is OcfResource { CommitAlone: true } && resource.Name == clone);
}
