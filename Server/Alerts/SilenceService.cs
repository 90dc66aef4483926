using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>Starts and ends timed silences. They are not in the topology, so they need neither a revision nor the agents.</summary>
public sealed class SilenceService(LiveClusters live, SilenceStore silences, AlertStore alerts, TimeProvider time)
{
    /// <param name="node">Null: the whole cluster.</param>
    public async Task<Answer<ClusterAlerts>> StartAsync(
        string by, string cluster, string? node, int minutes, string reason, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<ClusterAlerts>(cluster);
        if (node is not null && head.Topology.Nodes.All(n => n.Name != node))
            return NoNode(head, node);
        if (minutes is < 1 or > AlertSilence.MostMinutes)
            return Answers.Not<ClusterAlerts>(Codes.Invalid, $"A silence lasts from 1 to {AlertSilence.MostMinutes} minutes.");
        if (reason.Length > AlertSilence.LongestReason || reason.Any(char.IsControl))
        {
            return Answers.Not<ClusterAlerts>(Codes.Invalid,
                $"The reason must be one line of at most {AlertSilence.LongestReason} characters.");
        }

        var now = time.GetUtcNow();
        var silence = new AlertSilence(node, now.AddMinutes(minutes), by, reason) { Since = now };
        await silences.SetAsync(head, silence, $"{node ?? cluster} for {minutes} min. {reason}", cancellationToken);
        return Answers.Ok(await alerts.ReadAsync(head.Id, cancellationToken));
    }

    /// <summary>It is no error if the silence has run out already.</summary>
    public async Task<Answer<ClusterAlerts>> EndAsync(string by, string cluster, string? node, CancellationToken cancellationToken)
    {
        if (live.Find(cluster) is not { Head: var head } there)
            return Answers.NoCluster<ClusterAlerts>(cluster);
        if (node is not null && head.Topology.Nodes.All(n => n.Name != node)
            && there.Snapshots.Now.Alerts.Silences.All(s => s.Node != node))
            return NoNode(head, node);
        await silences.EndAsync(head, node, by, cancellationToken);
        return Answers.Ok(await alerts.ReadAsync(head.Id, cancellationToken));
    }

    private static Answer<ClusterAlerts> NoNode(ClusterHead head, string node) => Answers.Not<ClusterAlerts>(Codes.NotFound,
        $"Cluster \"{head.Name}\" has no node \"{node}\". It has: {string.Join(", ", head.Topology.Nodes.Select(n => n.Name))}.");
}
