using System.Security.Cryptography;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data.Recovery;

/// <summary>Takes over a running cluster from one of its nodes. Its id and keys stay, because heartbeats depend on them.</summary>
public sealed class AdoptionStore(
    IDbContextFactory<PortalDb> databases, ClusterRecords records, RevisionRecovery recovery, ClusterKeys keys, AuditLog audit,
    TimeProvider time)
{
    /// <summary>Uses up the token, creates the cluster unless another node has, and enrols the agent, in one transaction.</summary>
    /// <param name="held">With its agent, revision and keys.</param>
    public async Task<Answer<ClusterHead>> AdoptAsync(
        EnrollmentTokenRow token, Holding held, ClusterTopology topology, CancellationToken cancellationToken)
    {
        var (agent, now) = (held.Agent!, Microseconds.Truncate(time.GetUtcNow()));
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);

        await ClusterRecords.LockNameAsync(db, topology.Name, cancellationToken);
        var row = await db.Clusters.FromSql($"SELECT * FROM clusters WHERE id = {agent.ClusterId} FOR UPDATE") // also a deleted one
            .SingleOrDefaultAsync(cancellationToken);
        if (await ObstacleAsync(db, row, agent, topology.Name, cancellationToken) is { } obstacle)
            return Answers.Not<ClusterHead>(Codes.Conflict, obstacle);
        if (!await EnrollmentTokenStore.UseAsync(db, token, agent.Node, now, cancellationToken))
            return Answers.Not<ClusterHead>(Codes.Refused, EnrollmentTokenStore.Gone);
        var by = Sentence.Text($"token of {token.CreatedBy}");
        if (row is null)
            row = await CreateAdoptedAsync(db, held, topology, now, cancellationToken);
        else if (row.DeletedAt is not null)
            await UndeleteAsync(db, row, by, cancellationToken);
        row.IsWatched = false; // a restored database may be from before the take-over
        await AgentStore.EnrolAdoptedAsync(db, agent, now, cancellationToken);
        await recovery.ReconcileAsync(db, row, held, cancellationToken);
        if (row.TrialBase is not null && await ClusterRecords.IsLeftAsync(db, row.Id, cancellationToken))
            await CompleteTrialAsync(db, row, held, cancellationToken);
        await audit.AppendAsync(db, by, AuditAction.Enroll, row.Name, $"{agent.Node}", "ok", cancellationToken);
        await db.NotifyAsync(Notifications.Agents, row.Id, cancellationToken);
        return Answers.Ok(await records.ChangedAsync(db, row, transaction, cancellationToken));
    }

    private static async Task<Sentence?> ObstacleAsync(
        PortalDb db, ClusterRow? row, AgentRecord agent, string name, CancellationToken cancellationToken)
    {
        if (await db.Agents.AnyAsync(a => a.Id == agent.Id && (a.ClusterId != agent.ClusterId || a.Node != agent.Node), cancellationToken))
            return (Sentence)$"The identity of {agent.Node} belongs to another node. Enrol this node instead.";
        if (row is not null && row.Name != name)
            return (Sentence)$"The adoption token is for cluster \"{name}\", but this node belongs to \"{row.Name}\".";
        return await db.Clusters.AnyAsync(c => c.Name == name && c.DeletedAt == null && c.Id != agent.ClusterId, cancellationToken)
            ? (Sentence)($"This portal has a different cluster named \"{name}\". If that one is not in use, run "
                + $"\"clusterportal delete cluster {name}\", and repeat this command.")
            : null;
    }

    /// <summary>
    /// The agents that the deletion revoked return with the cluster. Otherwise the portal would now tell them that they are revoked, and
    /// they would start nothing after their next boot.
    /// </summary>
    private async Task UndeleteAsync(PortalDb db, ClusterRow row, string by, CancellationToken cancellationToken)
    {
        await db.Agents.Where(a => a.ClusterId == row.Id && a.RevokedAt == row.DeletedAt)
            .ExecuteUpdateAsync(a => a.SetProperty(x => x.RevokedAt, (DateTimeOffset?)null), cancellationToken);
        row.DeletedAt = null;
        await audit.AppendAsync(db, by, AuditAction.AdoptCluster, row.Name, $"the deletion is undone", "ok", cancellationToken);
        await db.SaveChangesAsync(cancellationToken); // the next audit entry is chained to this one
    }

    private async Task<ClusterRow> CreateAdoptedAsync(
        PortalDb db, Holding held, ClusterTopology topology, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var (revision, (sealedKey, publicKey)) = (held.Revision!, keys.NewSigningKey());
        var row = new ClusterRow
        {
            Id = revision.ClusterId,
            Name = topology.Name,
            CreatedAt = now,
            SealedSigningKey = sealedKey,
            PublicKey = publicKey,
            SealedKeyRing = keys.Seal(held.Keys!),
            Applied = revision.Number,
        };
        db.Clusters.Add(row);

        // The other nodes run and vote already, so key rotations and changes of voters must wait for them. Nobody has this key.
        using var nobody = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        db.Agents.AddRange(topology.Nodes.Where(n => n.Name != held.Agent!.Node).Select(n => new AgentRow
        {
            Id = Guid.NewGuid(),
            ClusterId = row.Id,
            Node = n.Name,
            Kind = AgentKinds.Agent,
            PublicKey = Convert.ToBase64String(nobody.ExportSubjectPublicKeyInfo()),
            EnrolledAt = now,
        }));
        await recovery.InsertAsync(
            db, row, before: null, (revision.Number, revision.PreviousHash, revision.Document), Why(held), cancellationToken);
        // An unfinished rollout may be harmful. The revision in force is not known until a node that holds it is adopted.
        row.TrialBase = held.OnTrialAt is null ? null : revision.Number;
        return row;
    }

    /// <summary>Takes what this node knows of an unfinished rollout: that it has the revision, or which one is in force.</summary>
    private async Task CompleteTrialAsync(PortalDb db, ClusterRow row, Holding held, CancellationToken cancellationToken)
    {
        var revision = held.Revision!;
        if (held.Hash == (await ClusterRecords.HeadRowAsync(db, row, cancellationToken)).Hash)
        {
            // The lost portal confirmed the revision to a node only after the last wave.
            row.TrialBase = held.OnTrialAt is null ? null : row.TrialBase;
            row.Released = held.OnTrialAt is null ? [] : [.. row.Released.Union(held.OnTrialAt, StringComparer.Ordinal)];
        }
        else if (held.Number < row.Head && (row.TrialBase == row.Head || (held.Number > row.TrialBase && held.OnTrialAt is null))
            && !await db.Revisions.AnyAsync(r => r.ClusterId == row.Id && r.Number == held.Number, cancellationToken))
        {
            await recovery.StoreAsync(db, row, (revision.Number, revision.PreviousHash, revision.Document), changes: 0, Why(held),
                AuditAction.RecoverRevision, cancellationToken);
            row.TrialBase = held.Number;
        }
    }

    private static Sentence Why(Holding held) => $"revision {held.Number} adopted from {held.Holder}; earlier revisions are not known";
}
