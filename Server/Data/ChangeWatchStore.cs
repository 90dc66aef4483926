using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>What a portal needs to judge a revision that all nodes have been given at once.</summary>
/// <param name="Status">The cluster before the change, as JSON.</param>
/// <param name="Plan">What its author has accepted, as JSON.</param>
internal sealed record WatchedChange(Guid ClusterId, long Revision, string By, string Status, string Plan);

/// <summary>The changes that are being watched. Like an operation, each belongs to the replica that renews its lease.</summary>
public sealed class ChangeWatchStore(NpgsqlDataSource source, Replica replica)
{
    private const string IsOurs = "cluster_id = $1 AND revision = $2 AND owner = $3";

    internal async Task AddAsync(WatchedChange change, string progress)
    {
        await using var command = source.Command(
            "INSERT INTO change_watches VALUES ($1, $2, $3, $4, $5, $6, now(), $7, now() + $8) ON CONFLICT DO NOTHING",
            change.ClusterId, change.Revision, change.By, change.Status, change.Plan, progress, replica.Id, OperationStore.Lease);
        await command.ExecuteNonQueryAsync(CancellationToken.None);
    }

    /// <summary>Writes the progress and renews the lease.</summary>
    /// <returns>False: another replica has taken the watch over.</returns>
    internal async Task<bool> SaveAsync(WatchedChange change, string progress)
    {
        await using var command = source.Command(
            "UPDATE change_watches SET progress = $4, stored_at = now(), owned_until = now() + $5 WHERE " + IsOurs,
            change.ClusterId, change.Revision, replica.Id, progress, OperationStore.Lease);
        return await command.ExecuteNonQueryAsync(CancellationToken.None) > 0;
    }

    /// <summary>The portal ends: another one may go on at once.</summary>
    internal Task HandOverAsync(WatchedChange change) =>
        ExecuteAsync("UPDATE change_watches SET owned_until = now() WHERE " + IsOurs, change);

    internal Task RemoveAsync(WatchedChange change) => ExecuteAsync("DELETE FROM change_watches WHERE " + IsOurs, change);

    /// <summary>Takes over the watches whose lease has expired, and deletes those that have been left alone for too long.</summary>
    internal async Task<List<(WatchedChange Change, string Progress)>> AdoptAsync(TimeSpan longestAbsence, CancellationToken cancel)
    {
        await using var command = source.Command(
            """
            WITH outdated AS (DELETE FROM change_watches WHERE stored_at < now() - $3)
            UPDATE change_watches SET owner = $1, owned_until = now() + $2 WHERE owned_until < now() AND stored_at >= now() - $3
            RETURNING cluster_id, revision, author, status, plan, progress
            """,
            replica.Id, OperationStore.Lease, longestAbsence);
        await using var rows = await command.ExecuteReaderAsync(cancel);
        List<(WatchedChange, string)> adopted = [];
        while (await rows.ReadAsync(cancel))
        {
            var change = new WatchedChange(rows.GetGuid(0), rows.GetInt64(1), rows.GetString(2), rows.GetString(3), rows.GetString(4));
            adopted.Add((change, rows.GetString(5)));
        }

        return adopted;
    }

    private async Task ExecuteAsync(string sql, WatchedChange change)
    {
        await using var command = source.Command(sql, change.ClusterId, change.Revision, replica.Id);
        await command.ExecuteNonQueryAsync(CancellationToken.None);
    }
}
