using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>What is now.</summary>
public static class StatusApi
{
    public static void Map(RouteGroupBuilder api)
    {
        var cluster = api.MapGroup("/clusters/{cluster}").WithTags("Status");
        cluster.MapGet("/status", Status).WithSummary("Get a cluster's status").RequireAuthorization(Roles.Viewer)
            .WithDescription("The verdict, the problems with their root causes first, and each node's last report with its time. "
                + "Use at for the status at a past time.");
        cluster.MapGet("/ipvs", Tables).WithSummary("Get the directors' IPVS tables with counters and rates").RequireAuthorization(Roles.Viewer)
            .WithDescription("Use at for the tables at a past time.");
        cluster.MapGet("/drift", Drift).WithSummary("List differences from the topology").RequireAuthorization(Roles.Viewer)
            .WithDescription("Nodes on another revision, IPVS tables that were changed by hand, and the agents' warnings.");
    }

    private static async Task<Results<Ok<ClusterStatus>, ProblemHttpResult>> Status(
        string cluster, LiveClusters live, Past past, IVerdictSummary summary, CancellationToken cancellationToken,
        DateTimeOffset? at = null)
    {
        var status = await AtAsync(cluster, at, live, past, cancellationToken);
        return status.Error is { } error ? Problems.Of(error) : TypedResults.Ok(summary.AddTo(status.Value!));
    }

    private static async Task<Results<Ok<IReadOnlyList<DirectorTable>>, ProblemHttpResult>> Tables(string cluster, LiveClusters live, Past past, CancellationToken cancellationToken, DateTimeOffset? at = null)
    {
        var status = await AtAsync(cluster, at, live, past, cancellationToken);
        return status.Error is { } error ? Problems.Of(error)
            : TypedResults.Ok<IReadOnlyList<DirectorTable>>([.. status.Value!.Nodes.Where(n => n.Report is { Table.Kind: not TableKind.None }).Select(n => new DirectorTable(n.Name, n.Connected, n.ReportedAt, n.Report!.Table))]);
    }

    private static Results<Ok<IReadOnlyList<NodeDrift>>, ProblemHttpResult> Drift(string cluster, LiveClusters live)
    {
        if (live.Find(cluster)?.Snapshots.Now is not { } now)
            return Problems.NoCluster(cluster);
        var drift = now.Nodes.Where(n => n.Report is not null).Select(n => new NodeDrift(n.Name, n.Report!.RevisionNumber, now.Cluster.Revision, n.Report.Table.Drift, n.Report.Warnings));
        return TypedResults.Ok<IReadOnlyList<NodeDrift>>([.. drift.Where(d => d.Revision != d.Declared || d.Table.Count > 0 || d.Warnings.Count > 0)]);
    }

    private static async Task<Answer<ClusterStatus>> AtAsync(string cluster, DateTimeOffset? at, LiveClusters live, Past past, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { } there)
            return Answers.NoCluster<ClusterStatus>(cluster);
        if (at is not { } moment)
        {
            there.Watched();
            return Answers.Ok(there.Snapshots.Now);
        }

        return await past.AtAsync(there, moment, cancellationToken) is { } picture ? Answers.Ok(picture) : Answers.Not<ClusterStatus>(Codes.NotFound, $"No status is stored for {cluster} at {moment:u}.");
    }
}

/// <param name="Node">The node that differs.</param>
/// <param name="Revision">The revision that the node has.</param>
/// <param name="Declared">The newest revision.</param>
/// <param name="Table">What someone else has changed in its IPVS table.</param>
/// <param name="Warnings">The warnings of its agent.</param>
public sealed record NodeDrift(string Node, long Revision, long Declared, IReadOnlyList<string> Table, IReadOnlyList<string> Warnings);

/// <summary>One director's table, and how old it is.</summary>
/// <param name="Node">The director's name.</param>
/// <param name="Connected">Its agent is connected to the portal.</param>
/// <param name="ReportedAt">When the portal got its last report.</param>
/// <param name="Table">The IPVS table in that report.</param>
public sealed record DirectorTable(string Node, bool Connected, DateTimeOffset? ReportedAt, TableReport Table);
