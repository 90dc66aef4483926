using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Links;

/// <summary>Who hears whom. A row is what one node says it hears; both directions of a link stand in two rows.</summary>
public sealed record LinkMatrix(IReadOnlyList<string> Nodes, IReadOnlyList<LinkRow> Rows)
{
    public static LinkMatrix Of(ClusterStatus status, DateTimeOffset now)
    {
        var names = status.Nodes.Select(n => n.Name).ToList();
        return new LinkMatrix(names, [.. status.Nodes.Select(n => Row(n, names, ClusterView.Of(status, now).IsReporting(n.Name)))]);
    }

    private static LinkRow Row(NodeStatus node, List<string> names, bool fresh)
    {
        var peers = (node.Report?.Peers ?? []).ToDictionary(p => p.Node, StringComparer.Ordinal);
        return new LinkRow(node.Name, node.ReportedAt, fresh, [.. names.Select(n => Cell(node.Name, n, fresh ? peers.GetValueOrDefault(n) : null))]);
    }

    private static LinkCell Cell(string listener, string speaker, PeerReport? peer)
    {
        var paths = peer?.Paths ?? [];
        var (grade, state) = listener == speaker ? ("plain", "self") : Judge(paths);
        return new LinkCell(listener, speaker, grade, state, paths.Min(p => p.RoundTripMs), peer?.LastHeardMs, paths);
    }

    private static (string Grade, string State) Judge(IReadOnlyList<PathReport> paths)
    {
        var known = paths.Select(p => p.State).Where(s => s != PathState.Unknown).ToList();
        if (known.Count == 0)
            return ("unknown", "unknown");
        if (known.TrueForAll(s => s == PathState.Up))
            return ("good", "up");
        if (known.Contains(PathState.Up))
            return ("warn", "partly");
        return known.Contains(PathState.ReceiveOnly) ? ("warn", "one-way") : ("bad", "down");
    }
}

/// <param name="At">When the node said so.</param>
public sealed record LinkRow(string Node, DateTimeOffset? At, bool Fresh, IReadOnlyList<LinkCell> Cells);

/// <param name="State">Word: self, up, partly (some paths), one-way (heard, does not hear us), down, unknown.</param>
/// <param name="RoundTripMs">Of the fastest path.</param>
public sealed record LinkCell(string Listener, string Speaker, string Grade, string State, double? RoundTripMs, double? LastHeardMs, IReadOnlyList<PathReport> Paths);
