using System.Runtime.CompilerServices;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Access;

/// <summary>The overview, reduced to the clusters that somebody may see.</summary>
public static class VisibleClusters
{
    public static IReadOnlyList<ClusterSummary> Visible(this Actor actor, IReadOnlyList<ClusterSummary> all)
    {
        return actor.Rights.ClustersWith(Roles.Viewer)?.ToHashSet(StringComparer.Ordinal) is { } names
            ? [.. all.Where(summary => names.Contains(summary.Cluster.Name))]
            : all;
    }

    public static Feed<IReadOnlyList<ClusterSummary>> Visible(this Actor actor, Feed<IReadOnlyList<ClusterSummary>> all)
    {
        return new(actor.Visible(all.Now), FilterAsync(actor, all.Next));
    }

    private static async IAsyncEnumerable<IReadOnlyList<ClusterSummary>> FilterAsync(
        Actor actor, IAsyncEnumerable<IReadOnlyList<ClusterSummary>> all,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var summaries in all.WithCancellation(cancellationToken))
            yield return actor.Visible(summaries);
    }
}
