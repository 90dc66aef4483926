using System.IO.Compression;
using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>Whole pictures of clusters as they were, so many days and bytes of them.</summary>
public sealed class PictureStore(IDbContextFactory<PortalDb> databases)
{
    public async Task AddAsync(IReadOnlyList<(Guid ClusterId, ClusterStatus Status)> pictures, CancellationToken cancellationToken)
    {
        var ids = pictures.Select(p => p.ClusterId).ToArray();
        var times = pictures.Select(p => Microseconds.Truncate(p.Status.At)).ToArray();
        var contents = pictures.Select(p => Pack(p.Status)).ToArray();
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await db.Database.ExecuteSqlAsync(
            $"""
            INSERT INTO pictures (cluster_id, at, content) SELECT * FROM unnest({ids}, {times}, {contents}) ON CONFLICT DO NOTHING
            """,
            cancellationToken);
    }

    /// <summary>Notes that these pictures are still true.</summary>
    /// <returns>The clusters whose picture is there. A restore of the database may have removed the others.</returns>
    public async Task<IReadOnlyList<Guid>> ConfirmAsync(
        IReadOnlyList<(Guid ClusterId, DateTimeOffset At)> pictures, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var ids = pictures.Select(p => p.ClusterId).ToArray();
        var times = pictures.Select(p => Microseconds.Truncate(p.At)).ToArray();
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Database.SqlQuery<Guid>(
            $"""
            UPDATE pictures SET until = {now} WHERE (cluster_id, at) IN (SELECT * FROM unnest({ids}, {times})) RETURNING cluster_id
            """).ToListAsync(cancellationToken);
    }

    /// <summary>The newest picture up to a moment, and until when it is known to be true; null: there is none.</summary>
    public async Task<(ClusterStatus Status, DateTimeOffset Until)?> FindAsync(
        Guid clusterId, DateTimeOffset at, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var row = await db.Pictures.AsNoTracking().Where(p => p.ClusterId == clusterId && p.At <= at.ToUniversalTime())
            .OrderByDescending(p => p.At).FirstOrDefaultAsync(cancellationToken);
        return row is null ? null : (Unpack(row.Content), row.Until ?? row.At);
    }

    /// <summary>Deletes what is older than <paramref name="before"/>, and the oldest of a cluster that has more than <paramref name="mostBytes"/>.</summary>
    public async Task ForgetAsync(DateTimeOffset before, long mostBytes, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);

        // One cluster at a time: a fleet's pictures are too many for one statement's time limit.
        foreach (var cluster in await db.Clusters.Select(c => c.Id).ToListAsync(cancellationToken))
        {
            await db.Database.ExecuteSqlAsync(
                $"""
                DELETE FROM pictures p USING (
                  SELECT at, sum(length(content)) OVER (ORDER BY at DESC) AS bytes FROM pictures WHERE cluster_id = {cluster}) AS sized
                WHERE p.cluster_id = {cluster} AND p.at = sized.at AND (coalesce(p.until, p.at) < {before} OR sized.bytes > {mostBytes})
                """,
                cancellationToken);
        }
    }

    private static byte[] Pack(ClusterStatus status)
    {
        using var packed = new MemoryStream();
        using (var brotli = new BrotliStream(packed, CompressionLevel.Fastest))
            brotli.Write(StoredJson.WriteBytes(status));
        return packed.ToArray();
    }

    private static ClusterStatus Unpack(byte[] content)
    {
        using var brotli = new BrotliStream(new MemoryStream(content), CompressionMode.Decompress);
        using var text = new MemoryStream();
        brotli.CopyTo(text);
        return StoredJson.Read<ClusterStatus>(text.GetBuffer().AsSpan(0, (int)text.Length));
    }
}
