using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Remedies;

namespace ClusterPortal.Server.Operations;

/// <summary>The first step in taking over a watched cluster: its machines get the keys and secrets. They still only observe.</summary>
public sealed class WatchEnding(RevisionStore revisions, ClusterLoader loader, TimeProvider time)
{
    private static readonly TimeSpan LongestDelivery = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(100);

    /// <exception cref="OperationFailedException">The topology is only an outline.</exception>
    internal static void RequireWhole(ClusterHead watched)
    {
        if (watched.Topology.Incomplete == true)
            throw new OperationFailedException(ProblemRemedies.CompleteTopology);
    }

    /// <exception cref="OperationFailedException">The cluster cannot be taken over, or an agent did not get the keys.</exception>
    internal async Task RunAsync(OperationRun run, LiveCluster cluster)
    {
        var watched = cluster.Head;
        RequireWhole(watched);
        var ended = await revisions.EndWatchingAsync(watched, run.Now.By, run.Ending);
        if (ended.Error is { } error)
            throw new OperationFailedException(Sentence.Reported(error.Message));
        var head = ended.Value!;
        await loader.TakeAsync(head);

        var began = time.GetTimestamp();
        while (Lacking(cluster.Snapshots.Now, head) is [_, ..] lacking)
        {
            if (time.GetElapsedTime(began) > LongestDelivery)
                throw new OperationFailedException($"{string.Join(", ", lacking)} did not get the keys. Run the take-over again.");
            await run.PauseAsync(LookEvery);
        }
    }

    private static List<string> Lacking(ClusterStatus status, ClusterHead head) =>
        [.. status.Nodes.Where(node => node.Report is not { } report || !IsMember(report, head)).Select(node => node.Name)];

    private static bool IsMember(NodeReport report, ClusterHead head) =>
        report.RevisionHash.Length > 0 && report.KeyIds.Contains(head.Keys.SendWith);
}
