using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Map;

/// <summary>
/// Places the map: each partition a field of its own, the strongest first; nodes without a recent word beside them.
/// The same snapshot gives the same picture.
/// </summary>
public static class MapLayout
{
    private static readonly PerSnapshot<MapModel> Placed = new(PlaceAll);

    public const double NodeWidth = 172;
    public const double NodeHeight = 66;
    private const double BadgeHeight = 24;
    private const double GapX = 168;
    private const double GapY = 76;
    private const double Padding = 28;
    private const double TitleHeight = 28;
    private const double FieldGap = 56;

    /// <summary>Room for a field's title over a single node.</summary>
    private const double MinField = 316;

    private const double MaxWidth = 1000;
    private const double MinWidth = 640;

    public static MapModel Of(ClusterStatus status, DateTimeOffset now) => Placed.Of(status, now);

    private static MapModel PlaceAll(ClusterStatus status, DateTimeOffset now)
    {
        var hulls = new List<MapHull>();
        var nodes = new List<MapNode>();
        var view = ClusterView.Of(status, now);
        var (width, rowBottom) = (0.0, (MapUpstreams.Any(view) ? MapUpstreams.RowHeight : 0) - FieldGap);
        var fields = Fields(status, now).ToList();
        foreach (var row in Rows(fields.ConvertAll(f => Place(status, f, alone: fields.Count == 1, now))))
        {
            var (x, y, height) = (0.0, rowBottom + FieldGap, row.Max(f => f.Height));
            foreach (var field in row)
            {
                var top = y + ((height - field.Height) / 2);
                nodes.AddRange(field.Nodes.Select(n => n with { Box = n.Box with { X = n.Box.X + x, Y = n.Box.Y + top } }));
                if (field.Word is { } word)
                    hulls.Add(Hull(new Box(x, top, field.Width, field.Height), hulls.Count + 1, word, field.Nodes));
                x += field.Width + FieldGap;
            }

            width = Math.Max(width, x - FieldGap);
            rowBottom = y + height;
        }

        var full = Math.Max(Math.Max(width, MinWidth), MapUpstreams.Width(view));
        nodes = nodes.ConvertAll(n => n with { Box = Moved(n.Box, (full - width) / 2) });
        hulls = hulls.ConvertAll(h => h with { Box = Moved(h.Box, (full - width) / 2) });
        return new MapModel(full, rowBottom + 2, hulls, MapLinks.Of(status, nodes, now), nodes)
        {
            Upstreams = MapUpstreams.Of(view, nodes, full),
        };
    }

    private static Box Moved(Box box, double right) => box with { X = box.X + right };

    private sealed record Field(MembershipReport? Word, IReadOnlyList<NodeStatus> Nodes);

    /// <summary>A field with its nodes in places of its own.</summary>
    private sealed record PlacedField(MembershipReport? Word, IReadOnlyList<MapNode> Nodes, double Width, double Height);

    /// <summary>A node stands in the partition it computes itself; nodes whose word is old stand alone.</summary>
    private static IEnumerable<Field> Fields(ClusterStatus status, DateTimeOffset now)
    {
        var fresh = status.Nodes.Where(n => ClusterView.Of(status, now).IsReporting(n.Name)).ToList();
        var partitions = fresh
            .GroupBy(n => string.Join('\n', n.Report!.Membership.Partition.Order(StringComparer.Ordinal)), StringComparer.Ordinal)
            .Select(g => new Field(g.First().Report!.Membership, [.. g]))
            .OrderByDescending(f => f.Word!.Quorate)
            .ThenByDescending(f => f.Word!.Votes);
        var others = status.Nodes.Except(fresh).ToList();
        return others.Count == 0 ? partitions : partitions.Append(new Field(null, others));
    }

    /// <summary>As many fields beside each other as fit.</summary>
    private static List<List<PlacedField>> Rows(List<PlacedField> fields)
    {
        var rows = new List<List<PlacedField>>();
        var right = double.MaxValue;
        foreach (var field in fields)
        {
            if (right + field.Width > MaxWidth)
            {
                rows.Add([]);
                right = 0;
            }

            rows[^1].Add(field);
            right += field.Width + FieldGap;
        }

        return rows;
    }

    /// <summary>
    /// How many nodes stand in each column. The first columns are the shorter ones and stand half a row lower, so that lines to the next
    /// field pass between the boxes. A pair that is all there is stands side by side.
    /// </summary>
    private static List<int> Columns(int nodes, bool alone)
    {
        var columns = nodes switch { 1 => 1, 2 => alone ? 2 : 1, <= 6 => 2, _ => (int)Math.Ceiling(Math.Sqrt(nodes)) };
        return [.. Enumerable.Range(0, columns).Select(i => (nodes + i) / columns)];
    }

    private static PlacedField Place(ClusterStatus status, Field field, bool alone, DateTimeOffset now)
    {
        var coordinator = field.Nodes.Select(n => ClusterView.Of(status, now).ReportOf(n.Name)?.Membership.Coordinator)
            .FirstOrDefault(c => c is not null);
        var columns = Columns(field.Nodes.Count, alone);
        var boxes = field.Nodes.Select(n => Node(status, n, coordinator, now)).ToList();
        var step = boxes.Max(b => b.Box.Height) + GapY;
        var placed = new List<MapNode>();
        foreach (var (column, count) in columns.Index())
        {
            var top = Padding + TitleHeight + ((columns.Max() - count) * step / 2);
            placed.AddRange(boxes.Skip(placed.Count).Take(count).Select((b, i) => b with { Box = b.Box with { X = Padding + (column * (NodeWidth + GapX)), Y = top + (i * step) } }).ToList());
        }

        return new PlacedField(field.Word, placed, Math.Max(MinField, placed.Max(n => n.Box.Right) + Padding), placed.Max(n => n.Box.Bottom) + Padding);
    }

    private static MapNode Node(ClusterStatus status, NodeStatus node, string? coordinator, DateTimeOffset now)
    {
        var declared = status.Topology.Nodes.FirstOrDefault(n => n.Name == node.Name) ?? new Node { Name = node.Name };
        var held = ClusterView.Of(status, now).AddressesOn(node.Name).ToList();
        var macs = status.Topology.Groups.SelectMany(group => group.Resources.OfType<IpResource>())
            .Where(vip => vip.VirtualMac is not null && held.Contains(vip.Address)).Select(vip => vip.VirtualMac!.Address);
        held = [.. held.Union(macs, StringComparer.Ordinal)];
        var share = MapUpstreams.Share(ClusterView.Of(status, now), node.Name);
        var (grade, word) = NodeStanding.Of(status, node, now);
        return new MapNode(
            new Box(0, 0, NodeWidth, NodeHeight + ((held.Count + (share is null ? 0 : 1)) * BadgeHeight)),
            node.Name, grade, word, node.Name == coordinator, declared.Priority, declared.Votes, held)
        { Share = share };
    }

    private static MapHull Hull(Box box, int number, MembershipReport word, IReadOnlyList<MapNode> members) =>
        new(box, number, word.Quorate, word.Votes, word.VotesTotal, word.Coordinator, [.. members.Select(n => n.Name)]);
}
