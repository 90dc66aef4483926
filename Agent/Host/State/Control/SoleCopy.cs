using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>
/// Whether this node runs the only copy of a clone, for disks without a replica record. It assumes that a node outside the view has
/// stopped its copy.
/// </summary>
internal static class SoleCopy
{
    public const string Verb = "sole-copy";

    /// <summary>The same for a disk that DRBD does not call up to date.</summary>
    public const string UnverifiedVerb = "sole-copy-unverified";

    public const string AcceptVerb = "accept-copy";

    /// <returns>Null if it does; otherwise why that is not certain.</returns>
    public static string? Doubt(string? group, NodeReport own, PeerReports peers)
    {
        if (!HasCopy(own))
            return $"{own.Node} does not run the group {group}.";
        if (own.Membership is not { MayRun: true, Quorate: true } view || view.Votes * 2 <= view.VotesTotal)
            return $"{own.Node} has no lease from a majority of the votes.";
        foreach (var member in view.ViewMembers.Where(member => member != own.Node))
        {
            if (peers.Reports.FirstOrDefault(report => report.Node == member) is not { } report)
                return $"{member} does not answer.";
            if (HasCopy(report))
                return $"{member} still runs {group}. Repair the replication link, or put {member} into standby.";
        }

        return null;

        // A group is failed only after a proven stop.
        bool HasCopy(NodeReport report) =>
            report.Groups.Any(g => g.Group == group && !g.State.IsIdle());
    }
}
