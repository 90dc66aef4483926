using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>Corrects an OCF agent's promotion score by what the cluster knows of the copies.</summary>
public static class CopyRatings
{
    /// <param name="round">As for <see cref="CopyComparison.Compare"/>.</param>
    public static CopyRating Of(CopyComparison copies, string node, CopyPhase phase, int? score, ulong? round, bool isLate)
    {
        var (rating, comparison, clone) = (new CopyRating(score, []), copies.Compare(round, isLate), copies.Clone);
        if (phase == CopyPhase.NeedsRebuild)
            return rating with { Veto = $"{clone} needs a rebuild" };
        if (phase is CopyPhase.Stopped or CopyPhase.Primary || comparison.Result == ComparisonResult.Unavailable)
            return rating;
        // Also during a promotion: a preferred node that looked eligible for a moment would undo it.
        if (round is null && (copies.Primary ?? copies.Candidate) is { } primary && primary != node)
            return phase == CopyPhase.Replicating ? rating : rating with { Veto = $"{clone} is behind the primary" };
        var nodes = string.Join(", ", comparison.Nodes);
        return comparison.Result switch
        {
            ComparisonResult.Pending => rating with { IsPending = true },
            ComparisonResult.Unrelated => rating with { Veto = $"{nodes} hold different databases, and none has been the primary" },
            ComparisonResult.Unchosen =>
                rating with { Veto = $"there is data on {nodes}, and the first primary will overwrite all other copies" },
            ComparisonResult.Missing => rating with { Veto = Missing(clone, nodes) },
            ComparisonResult.Unconfirmed => rating with
            {
                Veto = $"{node} was the last primary, but only {nodes} can show that its disk has not been restored to an older state",
            },
            _ when !comparison.Nodes.Contains(node, StringComparer.Ordinal) =>
                rating with { Veto = $"{clone} has later writes on {nodes}" },
            // Only a primary raises the score of a standby. An asynchronous one may have lost it for lagging.
            _ => score is not >= 0 && (copies.Record!.IsSynchronous || copies.Record.Node == node) ? new(0, []) : rating,
        };
    }

    private static Sentence Missing(string clone, string nodes) => nodes is ""
        ? (Sentence)$"every copy of {clone} lacks acknowledged writes"
        : $"{clone} may have acknowledged writes that are only on {nodes}";
}
