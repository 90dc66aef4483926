using ClusterPortal.Shared.Contracts;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>The timelines of failovers and moves. They are kept as long as their incidents, which outlive the events.</summary>
public sealed class TimelineStore(NpgsqlDataSource source)
{
    public const int MostPerCluster = 5_000;

    // A portal that starts tells all recent moves again, some from events that have partly expired. The fuller telling stays.
    // Of two equal ones the later wins, because late facts change a downtime.
    private const string Upsert =
        """
        INSERT INTO timelines AS t (cluster_id, id, group_name, started_at, details, story)
        SELECT * FROM unnest($1::uuid[], $2::bigint[], $3::text[], $4::timestamptz[], $5::int[], $6::text[]) ORDER BY 1, 2, 3
        ON CONFLICT (cluster_id, id, group_name) DO UPDATE SET details = excluded.details, story = excluded.story
        WHERE excluded.details >= t.details
        """;

    private const string Forget =
        $"""
        DELETE FROM timelines WHERE started_at < $1 OR {AvailabilityStore.OfDeletedCluster} OR (cluster_id, id, group_name) IN (
          SELECT cluster_id, id, group_name FROM (
            SELECT cluster_id, id, group_name, row_number() OVER (PARTITION BY cluster_id ORDER BY id DESC) AS n FROM timelines) AS ranked
          WHERE n > $2)
        """;

    /// <summary>Stores those that the spans carry. Of groups that moved together, the one that fared worst stands for all.</summary>
    public async Task SaveAsync(IEnumerable<AvailabilitySpan> spans, CancellationToken cancellationToken)
    {
        var moves = spans.Where(span => span.Timeline is not null).GroupBy(span => (span.ClusterId, span.Timeline!.Id))
            .Select(together => together.MaxBy(span => span.Length)!);
        foreach (var batch in moves.Chunk(100))
        {
            var stories = Array.ConvertAll(batch, span => span.Timeline!);
            await using var command = source.Command(Upsert, Array.ConvertAll(batch, span => span.ClusterId),
                Array.ConvertAll(stories, story => story.Id), Array.ConvertAll(stories, story => story.Group),
                Array.ConvertAll(batch, span => span.From.ToUniversalTime()), Array.ConvertAll(stories, Details),
                Array.ConvertAll(stories, StoredJson.Write));
            await command.ExecuteNonQueryAsync(cancellationToken);
        }
    }

    /// <returns>The timeline, and when its downtime began by the portal's clock; null if none is kept.</returns>
    public async Task<(FailoverStory Story, DateTimeOffset At)?> FindAsync(Guid cluster, long id, CancellationToken cancellationToken)
    {
        await using var command = source.Command("SELECT story, started_at FROM timelines WHERE cluster_id = $1 AND id = $2", cluster, id);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var found = new List<(FailoverStory Story, DateTimeOffset At)>();
        while (await reader.ReadAsync(cancellationToken))
            found.Add((StoredJson.Read<FailoverStory>(reader.GetString(0)), new(reader.GetDateTime(1), TimeSpan.Zero)));
        return found.Count == 0 ? null : found.MaxBy(one => one.Story.DowntimeMs);
    }

    public async Task ForgetAsync(DateTimeOffset before, int mostPerCluster, CancellationToken cancellationToken)
    {
        await using var command = source.Command(Forget, before, mostPerCluster);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    private static int Details(FailoverStory story) =>
        story.Phases.Count + story.Candidates.Count + (story.ClientGapMs is null ? 0 : 1) + (story.DowntimeMs is null ? 0 : 1);
}
