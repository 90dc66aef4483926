using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Map;

/// <summary>Places the routers and the cloud in a row above the nodes.</summary>
internal static class MapUpstreams
{
    public const double RowHeight = 96;

    /// <summary>Those with a fault come first, and the table of sessions has all.</summary>
    private const int MostDrawn = 6;

    public static bool Any(ClusterView view) => Feeds(view).Any();

    public static double Width(ClusterView view) => Drawn(view).Count * (MapLayout.NodeWidth + 12);

    public static List<MapUpstream> Of(ClusterView view, IReadOnlyList<MapNode> nodes, double width)
    {
        var boxes = nodes.ToDictionary(node => node.Name, node => node.Box, StringComparer.Ordinal);
        var drawn = Drawn(view).OrderBy(feeds => feeds.Average(feed => boxes[feed.Node].X + (boxes[feed.Node].Y / 100))).ToList();
        return [.. drawn.Select((feeds, i) =>
        {
            var box = new Box((width * (i + 0.5) / drawn.Count) - (MapLayout.NodeWidth / 2), 0, MapLayout.NodeWidth, 46);
            return new MapUpstream(box, feeds.Key, [.. feeds.GroupBy(feed => feed.Node, StringComparer.Ordinal)
                .Select(same => new MapFeed(same.Key, same.All(feed => feed.IsUp), Shape(box, boxes[same.Key], width, i)))]);
        })];
    }

    public static int? Share(ClusterView view, string node)
    {
        var services = view.Groups.Where(group => group.Enabled.IsActiveActive())
            .SelectMany(group => IpvsCompiler.ServicesOf(view.Status.Topology, group.Enabled)).Select(s => s.Name)
            .ToHashSet(StringComparer.Ordinal);
        return view.ReportOf(node) is { } own && own.Addresses.Any(vip => vip.Anycast == true) && view.Reports.Sum(Rate) is > 0 and var all
            ? (int)Math.Round(100 * Rate(own) / all)
            : null;

        double Rate(NodeReport report) =>
            report.Table.Services.Where(row => services.Contains(row.Name ?? "")).Sum(row => row.Statistics?.InPacketsPerSecond ?? 0.0);
    }

    /// <summary>Down the outer side of the node's column, where no other node stands. Each upstream has a lane of its own.</summary>
    private static string Shape(Box from, Box to, double width, int lane)
    {
        var (edge, away) = to.CenterX < width / 2 ? (to.X, -1) : (to.Right, 1);
        // Where there is room, outside the partition's frame, clear of its title and the labels of its heartbeats.
        var room = away < 0 ? edge : width - edge;
        var distance = room > 44 + (5 * MostDrawn) ? 44 + (5 * lane) : 12 + (3 * lane);
        var (x, y) = (edge + (away * distance), to.Y + 14 + (4 * lane));
        return FormattableString.Invariant($"M{from.CenterX:0} {from.Bottom:0}v{38 - (5 * lane)}H{x:0}V{y:0}H{edge:0}");
    }

    private static List<IGrouping<string?, (string? Router, string Node, bool IsUp)>> Drawn(ClusterView view) =>
        [.. Feeds(view).GroupBy(feed => feed.Router, StringComparer.Ordinal).OrderBy(same => same.All(feed => feed.IsUp)).Take(MostDrawn)];

    private static IEnumerable<(string? Router, string Node, bool IsUp)> Feeds(ClusterView view) => view.Reports.SelectMany(report =>
        (report.Routing?.Peerings ?? []).Select(peering => ((string?)(peering.RouterId ?? peering.Neighbour), report.Node, peering.IsUp()))
            .Concat((report.Cloud ?? []).Select(cloud => ((string?)null, report.Node, cloud.State == CloudState.Ready))));
}
