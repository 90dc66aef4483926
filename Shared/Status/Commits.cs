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
        if (MayCommitAlone(view, clone))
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

    /// <summary>Why some primary commits nothing now; null: each does.</summary>
    public static Sentence? Obstacle(ClusterView view)
    {
        var copies = view.Reports.SelectMany(report => report.Copies ?? []).ToList();
        foreach (var primary in copies.Where(copy => copy.Primary))
        {
            var clone = primary.Resource;
            if (primary.NeededStandbys > copies.Count(copy => copy.Resource == clone && copy.Replicating == true))
                return $"The commits of {clone} wait for a standby. Add one, or change the setting that asks for it.";
        }

        var refusal = view.Reports.SelectMany(report => report.Warnings).FirstOrDefault(IsRefusal);
        return refusal is null ? null : Sentence.Reported(refusal);

        static bool IsRefusal(string warning) => NodeWarning.CodeOf(warning) == NodeWarning.CannotCommit;
    }

    internal static bool MayCommitAlone(ClusterView view, string clone)
    {
        var resources = view.Status.Topology.Groups.SelectMany(group => group.Resources).OfType<OcfResource>();
        return resources.FirstOrDefault(resource => resource.Name == clone)?.CommitAlone
            ?? view.Reports.SelectMany(report => report.Copies ?? []).Any(copy => copy.Resource == clone && copy.CommitAlone == true);
    }
}
