using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>One cluster's alert messages that have not arrived.</summary>
/// <param name="Retrying">An attempt has failed, and another will follow.</param>
/// <param name="Failed">Given up in the last 24 hours, and nothing has reached that recipient since.</param>
public sealed record UndeliveredAlerts(long Retrying, long Failed)
{
    private const string Query =
        """
        SELECT cluster_id, count(*) FILTER (WHERE state = 'pending'), count(*) FILTER (WHERE state = 'failed') FROM alert_deliveries d
        WHERE error IS NOT NULL AND (state = 'pending' OR (next_attempt > now() - interval '24 hours' AND NOT EXISTS (
          SELECT FROM alert_deliveries later WHERE later.cluster_id = d.cluster_id AND later.recipient_key = d.recipient_key
          AND later.id > d.id AND later.state = 'delivered')))
        GROUP BY cluster_id
        """;

    public static UndeliveredAlerts None { get; } = new(0, 0);

    /// <returns>Only the clusters that have any.</returns>
    public static async Task<IReadOnlyDictionary<Guid, UndeliveredAlerts>> ReadAsync(
        NpgsqlDataSource source, CancellationToken cancellationToken)
    {
        var clusters = new Dictionary<Guid, UndeliveredAlerts>();
        await using var command = source.CreateCommand(Query);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        while (await reader.ReadAsync(cancellationToken))
            clusters[reader.GetGuid(0)] = new(reader.GetInt64(1), reader.GetInt64(2));
        return clusters;
    }
}
