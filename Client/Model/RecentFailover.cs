using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model;

/// <summary>A row of the overview's list of failovers. Groups that moved together share it.</summary>
/// <param name="Story">Of the group that fared worst.</param>
public sealed record RecentFailover(string Cluster, FailoverStory Story)
{
    public const int Shown = 10;

    public int Groups { get; init; } = 1;

    /// <value>No agent reports, so nobody knows how an unfinished failover went on.</value>
    public bool IsUnwatched { get; init; }

    /// <summary>A group's first start and a restart in place are not failovers.</summary>
    public static bool Counts(FailoverStory story) => story is { Cause: not OrderCause.FirstStart } && story.From != story.To;

    /// <summary>The newest first.</summary>
    /// <param name="storiesOf">Reads one cluster's failovers. It is called only for clusters that can contribute a row.</param>
    public static IReadOnlyList<RecentFailover> Of(IEnumerable<ClusterSummary> clusters, Func<string, IEnumerable<FailoverStory>> storiesOf)
    {
        List<RecentFailover> rows = [];
        foreach (var cluster in clusters.Where(c => c.LastFailover is not null).OrderByDescending(c => c.LastFailover!.StartedAt))
        {
            if (rows.Count == Shown && rows[^1].Story.StartedAt >= cluster.LastFailover!.StartedAt)
                break;
            var name = cluster.Cluster.Name;
            var own = storiesOf(name).Where(Counts).GroupBy(story => (story.Id, story.To))
                .Select(together => new RecentFailover(name, together.MaxBy(story => (!story.Finished, story.DowntimeMs))!)
                {
                    Groups = together.Count(),
                    IsUnwatched = cluster.AgentsConnected == 0,
                });
            rows = [.. rows.Concat(own).OrderByDescending(r => r.Story.StartedAt).Take(Shown)];
        }

        return rows;
    }
}
