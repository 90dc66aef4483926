using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>
/// The audit log: entries are only ever added, each in the transaction of what it tells of,
/// and each carries the hash of the one before, so that a missing or altered one is found.
/// </summary>
public sealed class AuditLog(IDbContextFactory<PortalDb> databases, TimeProvider time)
{
    /// <summary>Any number will do, as long as nothing else in this database takes the same lock.</summary>
    public const long ChainLock = 0x6175646974;

    /// <summary>Adds an entry in the transaction that <paramref name="db"/> has open. Saved with it.</summary>
    /// <param name="what">One of <see cref="AuditAction"/> or <see cref="OperationKind"/>.</param>
    public async Task AppendAsync(PortalDb db, string who, string what, string? cluster, Sentence detail, string result, CancellationToken cancellationToken)
    {
        var text = Sentence.Text(detail);
        var keyed = StoredJson.Write(new KeyedTexts(KeyedText.Of(who), KeyedText.Of(text), KeyedText.Of(result)));
        await db.Database.ExecuteSqlAsync($"SELECT pg_advisory_xact_lock({ChainLock})", cancellationToken);
        var last = await db.Audit.AsNoTracking().OrderByDescending(a => a.Id).Select(a => a.Hash).FirstOrDefaultAsync(cancellationToken) ?? "";
        var at = Microseconds.Truncate(time.GetUtcNow());
        var origin = AuditOrigin.Of(who);
        db.Audit.Add(new AuditRow
        {
            At = at,
            Who = who,
            What = what,
            Cluster = cluster,
            Detail = text,
            Result = result,
            Keyed = keyed,
            Address = origin?.Address,
            TokenId = origin?.TokenId,
            PreviousHash = last,
            Hash = HashOf(last, at, who, what, cluster, text, result, keyed, origin?.Address, origin?.TokenId),
        });
    }

    /// <summary>An entry in a transaction of its own: for what was refused, or is not in the database.</summary>
    public async Task WriteAsync(string who, string what, string? cluster, Sentence detail, string result, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await AppendAsync(db, who, what, cluster, detail, result, cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }

    /// <summary>The same for what must be possible while the database is away: then the event that tells of it is all there is.</summary>
    public async Task TryWriteAsync(string who, string what, string? cluster, Sentence detail, string result, CancellationToken cancellationToken)
    {
        try
        {
            await WriteAsync(who, what, cluster, detail, result, cancellationToken);
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            // The portal's own event is kept in memory and stored later.
        }
    }

    /// <summary>The newest entries, newest first, below <paramref name="before"/> when given.</summary>
    /// <param name="clusters">Only entries about these clusters; null: all entries.</param>
    public async Task<IReadOnlyList<AuditEntry>> ReadAsync(
        int limit, long? before, IReadOnlyList<string>? clusters, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var rows = db.Audit.AsNoTracking();
        if (clusters is not null)
            rows = rows.Where(a => a.Cluster != null && clusters.Contains(a.Cluster));
        if (before is { } id)
            rows = rows.Where(a => a.Id < id);
        return [.. (await rows.OrderByDescending(a => a.Id).Take(limit).ToListAsync(cancellationToken)).Select(Entry)];
    }

    /// <summary>Oldest first, without the client's address and token. Entries of an earlier cluster of that name are left out.</summary>
    public async Task<IReadOnlyList<AuditEntry>> ReadAsync(
        ClusterInfo cluster, IReadOnlyList<string> actions, TimeRange range, int limit, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var rows = await db.Audit.AsNoTracking()
            .Where(a => a.Cluster == cluster.Name && a.At >= cluster.CreatedAt && actions.Contains(a.What))
            .Where(a => a.At >= range.From && a.At <= range.To)
            .OrderBy(a => a.At).Take(limit).ToListAsync(cancellationToken);
        return [.. rows.Select(row => Entry(row) with { Address = null, TokenId = null })];
    }

    /// <summary>Null: there is none.</summary>
    public async Task<SeenEntry?> NewestAsync(CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Audit.OrderByDescending(a => a.Id).Select(a => new SeenEntry(a.Id, a.Hash)).FirstOrDefaultAsync(cancellationToken);
    }

    public async Task<bool> HasAsync(SeenEntry entry, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        return await db.Audit.AnyAsync(a => a.Id == entry.Id && a.Hash == entry.Hash, cancellationToken);
    }

    /// <summary>The first entry whose hash or link is wrong; null when the chain is whole.</summary>
    public async Task<long?> FirstBrokenAsync(CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        var last = "";
        await foreach (var a in db.Audit.AsNoTracking().OrderBy(a => a.Id).AsAsyncEnumerable().WithCancellation(cancellationToken))
        {
            if (a.PreviousHash != last
                || a.Hash != HashOf(last, a.At, a.Who, a.What, a.Cluster, a.Detail, a.Result, a.Keyed, a.Address, a.TokenId))
                return a.Id;
            last = a.Hash;
        }

        return null;
    }

    private static AuditEntry Entry(AuditRow row)
    {
        var entry = new AuditEntry(row.Id, row.At, row.Who, row.What, row.Cluster, row.Detail, row.Result)
        {
            Address = row.Address,
            TokenId = row.TokenId,
        };
        if (row.Keyed is null)
            return entry;
        var keyed = KeyedTexts.Read(row.Keyed);
        return entry with
        {
            KeyedWho = keyed?.Who ?? KeyedMessage.Verbatim,
            KeyedDetail = keyed?.Detail ?? KeyedMessage.Verbatim,
            KeyedResult = keyed?.Result ?? KeyedMessage.Verbatim,
        };
    }

    /// <param name="keyed">Null adds nothing, as with the address and the token, so entries of the first release keep their hash.</param>
    private static string HashOf(
        string last, DateTimeOffset at, string who, string what, string? cluster, string detail, string result, string? keyed,
        string? address, Guid? tokenId)
    {
        // Length before each part: no two entries write the same bytes.
        var text = new StringBuilder();
        foreach (var part in (string[])[last, at.UtcDateTime.ToString("O"), who, what, cluster ?? "", detail, result])
            text.Append(part.Length).Append(':').Append(part);
        if (keyed is not null)
            text.Append(keyed.Length).Append(':').Append(keyed);
        if (address is not null)
            text.Append('a').Append(address.Length).Append(':').Append(address);
        if (tokenId is { } token)
            text.Append('t').Append(token.ToString("N"));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())));
    }

    private sealed record KeyedTexts(KeyedMessage? Who, KeyedMessage? Detail, KeyedMessage? Result)
    {
        /// <summary>Null for a damaged entry: it stays readable in English, and verification reports it.</summary>
        public static KeyedTexts? Read(string json)
        {
            try
            {
                return StoredJson.Read<KeyedTexts>(json);
            }
            catch (JsonException)
            {
                return null;
            }
        }
    }
}
