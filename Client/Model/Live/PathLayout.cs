using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Live;

/// <summary>
/// Places the boxes in the order of the topology. A long column shows what needs attention, and counts the rest in one box.
/// </summary>
public static class PathLayout
{
    public const int MostRows = 5;

    private const string RestKey = "";
    private static readonly PerSnapshot<PathModel> Placed = new(Place);

    public static PathModel Of(ClusterStatus status, DateTimeOffset now) => Placed.Of(status, now);

    private static PathModel Place(ClusterStatus status, DateTimeOffset now)
    {
        var (view, boxes, ends) = (ClusterView.Of(status, now), new PathBoxes(status, now), new PathEnds(status, now));
        var (servers, resources) = (ends.Servers(), ends.Resources());
        var nodes = view.Quorum is not { } quorum ? new Phrase("Nav_Nodes")
            : new(view.HasQuorum ? "Path_Quorum" : "Path_NoQuorum", ("votes", quorum.Votes), ("total", quorum.VotesTotal));
        List<(Phrase Heading, List<PathBox> Boxes, string Table)> all =
        [
            (new("Path_Clients"), boxes.Clients(), "map#clients"),
            (new(view.Groups.Any(group => group.Addresses.Any()) ? "Path_Vips" : "Nav_Groups"), boxes.Groups(), "map#groups"),
            (nodes, boxes.Nodes(), "map#nodes"),
            (new(resources.Count == 0 ? "Path_Servers" : servers.Count == 0 ? "Group_Resources" : "Path_Both"), [.. servers, .. resources],
                servers.Count > 0 ? "map#services" : "groups"),
        ];
        var (rows, columns) = (Math.Clamp(all.Max(column => column.Boxes.Count), 2, MostRows), new List<PathColumn>());
        foreach (var (heading, whole, table) in all.Where(column => column.Boxes.Count > 0))
        {
            var shown = whole.Count <= MostRows ? whole : Summarise(whole, table);
            columns.Add(new(heading, shown, columns is [.., var left] ? Lines(left.Boxes, shown, rows) : []));
        }

        return new(rows, columns);
    }

    private static List<PathBox> Summarise(List<PathBox> all, string table)
    {
        var showsActive = all.Count(box => box.IsActive) < MostRows;
        var single = all.Where(box => box.NeedsAttention || (showsActive && box.IsActive))
            .OrderBy(box => (ClusterJudge.Rank(box.Grade), !box.NeedsAttention)).Take(MostRows - 1).Select(box => box.Key)
            .ToHashSet(StringComparer.Ordinal);
        var rest = all.FindAll(box => !single.Contains(box.Key));
        var unwell = rest.FindAll(box => box.NeedsAttention);
        var summary = new PathBox(RestKey, new(single.Count == 0 ? "Path_All" : "Path_Others", ("n", Text.Ages.Count(rest.Count))),
            unwell.MinBy(box => ClusterJudge.Rank(box.Grade))?.Grade ?? (rest.Exists(box => box.Grade == "good") ? "good" : "waiting"),
            unwell.Count == 0 ? new("Path_NoFault") : new("Path_Unwell", ("n", Text.Ages.Count(unwell.Count))))
        {
            Section = table,
            Sources = [.. rest.SelectMany(box => box.Sources).Distinct()],
        };
        return [.. all.Where(box => single.Contains(box.Key)), summary];
    }

    private static List<PathLine> Lines(IReadOnlyList<PathBox> left, List<PathBox> right, int rows)
    {
        var places = left.Index().ToLookup(one => one.Item.Key, one => Middle(one.Index, left.Count), StringComparer.Ordinal);
        var lines = from box in right.Index()
                    from source in box.Item.Sources
                    from start in places[places.Contains(source.Key) ? source.Key : RestKey]
                    orderby source.Flow descending
                    select new PathLine(start, Middle(box.Index, right.Count), source.Flow);
        return [.. lines.DistinctBy(line => (line.From, line.To)).Reverse()];

        double Middle(int index, int count) => index + ((rows - count + 1) / 2.0);
    }
}
