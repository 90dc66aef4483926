using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>What a rollback commits: the earlier revision, with today's <see cref="WorkInProgress"/>.</summary>
internal static class RollbackTarget
{
    /// <summary>
    /// If that work is the only difference and the newest revision changed nothing else, the rollback can only be meant for it. So a
    /// rollback that is repeated changes nothing.
    /// </summary>
    /// <param name="previous">The revision before the current one.</param>
    public static ClusterTopology Of(ClusterTopology old, ClusterTopology current, ClusterTopology previous)
    {
        var kept = WorkInProgress.Keep(old, current);
        var now = CanonicalJson.Write(current);
        var followsWork = CanonicalJson.Write(previous) != now && CanonicalJson.Write(WorkInProgress.Keep(previous, current)) == now;
        return followsWork && CanonicalJson.Write(kept) == now ? old : kept;
    }

    /// <summary>The nodes that the rollback returns to service, and the work that goes on although the old revision lacks it.</summary>
    /// <param name="meant">From <see cref="Of"/>.</param>
    public static IEnumerable<ValidationProblem> WorkWarnings(ClusterTopology old, ClusterTopology meant, ClusterTopology current) =>
        AppliedFile.Returned(meant, current).Concat(AppliedFile.Kept(old, meant));

    /// <summary>After an automatic rollback the previous revision is the harmful one, and an operator may not have noticed.</summary>
    public static IEnumerable<Sentence> Warnings(long revision, IEnumerable<ClusterEvent> events) => events
        .Where(e => e.Kind == EventKind.RevisionRolledBack)
        .Where(e => e.Data.GetValueOrDefault("revision") == revision.ToString(CultureInfo.InvariantCulture))
        .Select(e => Sentence.Reported(e.Data.GetValueOrDefault("reason")))
        .Select(harm => (Sentence)$"This restores revision {revision}, which was rolled back because it did harm: {harm}")
        .Take(1);
}
