using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;
using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>The beginning and the end of a cluster that is only watched.</summary>
public sealed partial class RevisionStore
{
    /// <summary>The author of the revisions that the portal makes for such a cluster. No user's name has a space.</summary>
    public const string Collector = "portal watch";

    /// <summary>Uses the token, creates the cluster unless another machine has, and enrols the agent, in one transaction.</summary>
    public async Task<Answer<AddedWatcher>> AddWatcherAsync(
        EnrollmentTokenRow token, string node, string publicKey, CancellationToken cancellationToken)
    {
        var name = token.Adopts!;
        var now = Microseconds.Truncate(time.GetUtcNow());
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        await ClusterRecords.LockNameAsync(db, name, cancellationToken);
        var row = await db.Clusters.FromSql($"SELECT * FROM clusters WHERE name = {name} AND deleted_at IS NULL FOR UPDATE")
            .SingleOrDefaultAsync(cancellationToken);
        if (row is not null && await ObstacleToWatcherAsync(db, row, node, cancellationToken) is { } obstacle)
            return Answers.Not<AddedWatcher>(Codes.Refused, obstacle);
        if (!await EnrollmentTokenStore.UseAsync(db, token, node, now, cancellationToken))
            return Answers.Not<AddedWatcher>(Codes.Refused, EnrollmentTokenStore.Gone);

        row ??= await CreateWatchedAsync(db, name, node, cancellationToken);
        var agent = new AgentRecord(Guid.NewGuid(), row.Id, node, AgentKinds.Agent, publicKey);
        db.Agents.Add(
            new() { Id = agent.Id, ClusterId = row.Id, Node = node, Kind = agent.Kind, PublicKey = publicKey, EnrolledAt = now });
        var by = Sentence.Text($"token of {token.CreatedBy}");
        await audit.AppendAsync(db, by, AuditAction.Enroll, name, $"{node}, which only watches", "ok", cancellationToken);
        await db.NotifyAsync(Notifications.Agents, row.Id, cancellationToken);
        return Answers.Ok(new AddedWatcher(agent, await records.ChangedAsync(db, row, transaction, cancellationToken)));
    }

    /// <summary>Makes members of the machines: from now on they get the heartbeat keys and the topology's secrets.</summary>
    /// <param name="seen">The cluster as the admin has approved it.</param>
    public async Task<Answer<ClusterHead>> EndWatchingAsync(ClusterHead seen, string by, CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellationToken);
        if (await ClusterRecords.LockAsync(db, seen.Id, cancellationToken) is not { } row)
            return Answers.NoCluster<ClusterHead>(seen.Name);
        if (row.Head != seen.Revision.Number)
            return Answers.Not<ClusterHead>(Codes.Conflict, $"The topology has just changed. Check it, and run the take-over again.");
        var nodes = seen.Topology.Nodes.Select(node => node.Name).ToList();
        if ((await MachinesAsync(db, row, cancellationToken)).Except(nodes, StringComparer.Ordinal).FirstOrDefault() is { } stranger)
        {
            return Answers.Not<ClusterHead>(Codes.Conflict, $"{stranger} has added itself, but is not in the topology. Add it as a node, "
                + $"or revoke it with \"clusterportal delete agent {stranger}\".");
        }

        row.IsWatched = false;
        await audit.AppendAsync(db, by, OperationKind.TakeOver, row.Name,
            $"{string.Join(", ", nodes)} get the heartbeat keys and the secrets", "ok", cancellationToken);
        return Answers.Ok(await records.ChangedAsync(db, row, transaction, cancellationToken));
    }

    private static async Task<Sentence?> ObstacleToWatcherAsync(
        PortalDb db, ClusterRow row, string node, CancellationToken cancellationToken)
    {
        if (!row.IsWatched)
            return WatchedTopology.NameTaken(row.Name);
        // Otherwise whoever has the command could take the place of a machine that the admin knows.
        if (await db.Agents.AnyAsync(a => a.ClusterId == row.Id && a.Node == node && a.RevokedAt == null, cancellationToken))
            return WatchedTopology.HostNameTaken(node);
        if ((await MachinesAsync(db, row, cancellationToken)).Count >= TopologyRules.MaxNodes)
            return $"The cluster has {TopologyRules.MaxNodes} machines, and can have no more.";
        return null;
    }

    private static Task<List<string>> MachinesAsync(PortalDb db, ClusterRow row, CancellationToken cancellationToken) =>
        db.Agents.Where(a => a.ClusterId == row.Id && a.Kind == AgentKinds.Agent && a.RevokedAt == null).Select(a => a.Node)
            .ToListAsync(cancellationToken);

    private async Task<ClusterRow> CreateWatchedAsync(PortalDb db, string name, string node, CancellationToken cancellationToken)
    {
        var row = NewCluster(name);
        row.IsWatched = true;
        db.Clusters.Add(row);
        var topology = WatchedTopology.OfMachines(name, [node]);
        var why = Sentence.Text($"{node} has added itself");
        var commit = new Commit(name, topology, ETag: null, Collector, why, AuditAction.CreateCluster);
        await AppendAsync(db, row, previous: null, commit, CanonicalJson.Write(topology), cancellationToken);
        return row;
    }
}

public sealed record AddedWatcher(AgentRecord Agent, ClusterHead Head);
