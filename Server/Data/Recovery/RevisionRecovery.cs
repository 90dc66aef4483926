using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data.Recovery;

/// <summary>Brings a database that has lost writes back in line with what the nodes run.</summary>
public sealed class RevisionRecovery(
    IDbContextFactory<PortalDb> databases, ClusterRecords records, ClusterKeys keys, AuditLog audit, TimeProvider time)
{
    private const string Portal = "portal";

    public async Task NoteAppliedAsync(Guid clusterId, long number, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await db.Clusters.Where(c => c.Id == clusterId && c.Applied < number && c.Head >= number)
            .ExecuteUpdateAsync(c => c.SetProperty(x => x.Applied, number), cancellationToken);
    }

    /// <summary>
    /// Stores what the holder has and the database lacks. An agent whose revision is needed but was not sent is listed in
    /// <see cref="ClusterHead.Unknown"/>.
    /// </summary>
    /// <returns>Null: there is no such cluster.</returns>
    public async Task<ClusterHead?> ReconcileAsync(Guid clusterId, Holding held, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        if (await ClusterRecords.LockAsync(db, clusterId, cancellationToken) is not { } row)
            return null;
        var before = (row.Head, row.SealedKeyRing, row.UnknownRevisions);
        await ReconcileAsync(db, row, held, cancellationToken);
        if (before == (row.Head, row.SealedKeyRing, row.UnknownRevisions) && row.Version > held.Version)
            return await records.WithTrialAsync(db, row, await ClusterRecords.HeadRowAsync(db, row, cancellationToken), cancellationToken);
        row.Version = Math.Max(row.Version, held.Version);
        return await records.ChangedAsync(db, row, transaction, cancellationToken);
    }

    /// <summary>An agent takes only a higher number, and the very next one only if it follows from its own revision.</summary>
    private static bool WouldTake(long number, string hash, RevisionRow head) =>
        head.Number > number + 1 || (head.Number == number + 1 && head.PreviousHash == hash) || (head.Number, head.Hash) == (number, hash);

    /// <summary>In the caller's transaction, which holds the lock on the row.</summary>
    internal async Task ReconcileAsync(PortalDb db, ClusterRow row, Holding held, CancellationToken cancellationToken)
    {
        var head = await ClusterRecords.HeadRowAsync(db, row, cancellationToken);
        var unknown = UnknownRevisions.Of(row);
        unknown.Remove(held.Agent?.Id ?? Guid.Empty);

        // Once agents run a revision at least as high, the holder is a straggler and follows them.
        var isLost = held.Number > row.Applied
            && !await db.Revisions.AnyAsync(r =>
            r.ClusterId == row.Id && r.Number == held.Number && r.Hash == held.Hash, cancellationToken)
            && (held.Number + 1, held.Hash) != (head.Number, head.PreviousHash);
        if (isLost && held.Revision is { } revision)
        {
            await RecoverAsync(db, row, head, held, revision, cancellationToken);
            foreach (var (agent, _) in unknown.Where(u => u.Value.Number <= held.Number).ToList())
                unknown.Remove(agent);
        }
        else if (isLost && held.Agent is { } agent)
            unknown[agent.Id] = new(agent.Node, held.Number);
        else if (held.Number > 0 && !WouldTake(held.Number, held.Hash, head))
        {
            var number = Math.Max(head.Number + 1, held.Number + 2);
            Sentence why = $"revision {head.Number} again, as {number}: {held.Holder} holds revision {held.Number} of another history";
            await InsertAsync(db, row, head, (number, head.Hash, records.Documents.Of(head).Text), why, cancellationToken);
        }

        UnknownRevisions.Set(row, unknown);
        await RecoverKeysAsync(db, row, held, isLost, cancellationToken);
    }

    private async Task RecoverAsync(
        PortalDb db, ClusterRow row, RevisionRow head, Holding held, RevisionEnvelope theirs, CancellationToken cancellationToken)
    {
        // Numbers that were used again after the restore cannot be stored twice, so the nodes' document gets the next free one.
        var isFork = theirs.Number <= head.Number || (theirs.Number == head.Number + 1 && theirs.PreviousHash != head.Hash);
        var number = isFork ? Math.Max(head.Number, theirs.Number) + 1 : theirs.Number;
        Sentence why = isFork
            ? (Sentence)($"revision {theirs.Number} recovered from {held.Holder} as {number}; it replaces revision {head.Number}, which "
            + $"was saved without it")
            : theirs.Number == head.Number + 1
                ? (Sentence)$"revision {number} recovered from {held.Holder}; the database ended at {head.Number}"
                : $"revision {number} recovered from {held.Holder}; the database ended at {head.Number}, and the revisions between them "
                + $"are lost";
        await InsertAsync(db, row, head, (number, isFork ? theirs.Hash : theirs.PreviousHash, theirs.Document), why, cancellationToken);
        row.Applied = theirs.Number;

        // An unfinished rollout may be harmful: it stays where it is until the next change.
        row.TrialBase = held.OnTrialAt is null ? null : row.TrialBase ?? head.Number;
        row.Released = [.. held.OnTrialAt ?? []];
    }

    /// <param name="isAhead">The holder's revision shows that it is ahead: the only sign for a ring that was never numbered.</param>
    private async Task RecoverKeysAsync(PortalDb db, ClusterRow row, Holding held, bool isAhead, CancellationToken cancellationToken)
    {
        if (held.Keys is not { } theirs)
            return;
        var ours = keys.OpenRing(row.SealedKeyRing);
        var sendsWithLostKey = !ours.Keys.Contains(theirs.Keys.First(k => k.Id == theirs.SendWith));
        if (theirs.Generation <= ours.Generation && !(isAhead && sendsWithLostKey))
            return;
        row.SealedKeyRing = keys.Seal(theirs with { Generation = Math.Max(theirs.Generation, ours.Generation + 1) });
        Sentence detail = $"heartbeat key {theirs.SendWith} recovered from {held.Holder}";
        await audit.AppendAsync(db, Portal, AuditAction.RecoverKeys, row.Name, detail, "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken);
    }

    /// <summary>Makes a revision the newest one.</summary>
    internal async Task InsertAsync(PortalDb db, ClusterRow row, RevisionRow? before,
        (long Number, string PreviousHash, string Document) next, Sentence why, CancellationToken cancellationToken)
    {
        var topology = CanonicalJson.Read(next.Document);
        var earlier = before is null ? null : records.Documents.Of(before).Topology;
        if (earlier is null || next.PreviousHash != before!.Hash || VoterSet.Differs(earlier, topology))
            row.VotersSince = next.Number; // a lost revision may have changed the voters
        FormerMark.Note(row, earlier, topology);
        if (row.TrialBase == row.Head)
            row.TrialBase = next.Number; // still no revision in force is known
        row.Head = next.Number;
        await StoreAsync(db, row, next, earlier is null ? 0 : TopologyDiff.Compute(earlier, topology).Count, why,
            before is null ? AuditAction.AdoptCluster : AuditAction.RecoverRevision, cancellationToken);
    }

    /// <summary>Signing does not change the hash, so the nodes recognise a revision that they hold.</summary>
    internal async Task StoreAsync(PortalDb db, ClusterRow row, (long Number, string PreviousHash, string Document) next, int changes,
        Sentence why, string action, CancellationToken cancellationToken)
    {
        using var key = keys.OpenSigningKey(row.SealedSigningKey);
        var envelope = RevisionSigning.Sign(row.Id, next.Number, next.PreviousHash, next.Document, key);
        var text = Sentence.Text(why);
        db.Revisions.Add(new RevisionRow
        {
            ClusterId = row.Id,
            Number = envelope.Number,
            Document = keys.SealText(envelope.Document),
            Hash = envelope.Hash,
            PreviousHash = envelope.PreviousHash,
            Signature = envelope.Signature,
            By = Portal,
            Why = text,
            KeyedWhy = StoredJson.Write(KeyedText.Of(text) ?? KeyedMessage.Verbatim),
            At = Microseconds.Truncate(time.GetUtcNow()),
            Changes = changes,
        });
        await audit.AppendAsync(db, Portal, action, row.Name, why, "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken); // the next audit entry is chained to this one
    }
}
