using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>How old a figure may be before nobody vouches for it any more.</summary>
public static class Freshness
{
    /// <summary>Agents report once a second; what is older than this is greyed out.</summary>
    public static readonly TimeSpan ReportBound = TimeSpan.FromSeconds(5);

    /// <summary>The counters of a large table come in turns, a thousand lines a second.</summary>
    public static readonly TimeSpan CountersBound = TimeSpan.FromSeconds(30);

    /// <summary>The node's own word, heard lately over a connection that stands.</summary>
    public static bool IsFresh(NodeStatus node, DateTimeOffset now) =>
        node is { Connected: true, Report: not null, ReportedAt: { } at } && now - at <= ReportBound;

    /// <summary>
    /// The nodes whose reports count. A node that loses power leaves its connection open, and its groups start elsewhere long before
    /// <see cref="ReportBound"/> has passed. Its last report would show a split-brain, so it ends when the node is declared dead.
    /// </summary>
    internal static List<NodeStatus> Current(ClusterStatus status, DateTimeOffset now)
    {
        var fresh = status.Nodes.Where(node => IsFresh(node, now)).ToList();
        var deadtime = status.Topology.Timing.DeadtimeMs;
        return fresh.FindAll(node => !fresh.Exists(peer => HasOutlived(peer, node, deadtime)));
    }

    /// <summary>The portal's time so long before the node made its report; null if that is before all time.</summary>
    internal static DateTimeOffset? Before(NodeStatus node, TimeSpan age) =>
        (node.CountersAt ?? node.ReportedAt) is { } arrived && age < arrived - DateTimeOffset.MinValue ? arrived - age : null;

    /// <summary>The peer has declared the node dead or fenced since its last report, and that report still has the peer up.</summary>
    private static bool HasOutlived(NodeStatus peer, NodeStatus node, int deadtimeMs) =>
        peer.Report!.Peers.FirstOrDefault(p => p.Node == node.Name) is { Up: false } lost
        // A peer that has just started has not heard the node at all.
        && (lost.LastHeardMs ?? (peer.Report.UptimeMs >= deadtimeMs ? peer.Report.UptimeMs : null)) is { } silence
        && ((peer.CountersAt ?? peer.ReportedAt) - node.ReportedAt)?.TotalMilliseconds > Math.Max(0, silence - deadtimeMs)
        && !peer.Report.Membership.Partition.Contains(node.Name, StringComparer.Ordinal)
        && node.Report!.Peers.Any(p => p.Node == peer.Name && p.Up);
}
