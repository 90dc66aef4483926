using System.Collections.Concurrent;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Live;

/// <summary>Places the boxes in the order of the topology. In a column that is too long, the faulty come first.</summary>
public sealed class PathLayout
{
    /// <summary>Pixels between two boxes, as in the style sheet.</summary>
    private const int Gap = 10;

    /// <summary>With this height the Status page still fits a window of 900 pixels.</summary>
    private const int MostHeight = 330;

    private const int MoreLinkHeight = 24;
    private const int ThinnestLine = 2;
    private const int WidestLine = 14;
    private const int UnmeasuredLine = 5;

    private static readonly PerSnapshot<PathLayout> Placed = new((status, now) => new(status, now));

    private readonly ConcurrentDictionary<string, PathModel> _byService = new(StringComparer.Ordinal);
    private readonly List<PathColumn> _columns = [];
    private readonly ServiceBoxes _services;
    private readonly double _totalRate;

    private PathLayout(ClusterStatus status, DateTimeOffset now)
    {
        _services = new ServiceBoxes(status, now);
        var services = _services.Services();
        var resources = new ResourceBoxes(status, now).All();
        var nodeBoxes = new NodeBoxes(status, now, services);
        _totalRate = services.Sum(service => service.Rate);

        var nodes = Fit(new("nodes", nodeBoxes.Heading(), nodeBoxes.Nodes(), "nodes"));
        var besideNodes = (HeightOf(nodes.Boxes) - Gap - (int)BoxSize.TwoLines) / 2;
        Add(new("clients", new("Path_Clients"), nodeBoxes.Clients(), "services") { Top = Math.Max(0, besideNodes) });
        Add(nodes);
        var heading = HeadingBehindNodes(status.Topology);
        Add(Fit(new("services", new(heading), [.. services, .. resources], "services")));
    }

    /// <summary>All pages that show the same snapshot and service share the result.</summary>
    /// <param name="service">Whose servers to show. If it has no box, the service that fares worst is chosen.</param>
    public static PathModel Of(ClusterStatus status, DateTimeOffset now, string service = "")
    {
        var layout = Placed.Of(status, now);
        return layout._byService.GetOrAdd(service, layout.WithServersOf);
    }

    private static string HeadingBehindNodes(ClusterTopology topology) => topology switch
    {
        { VirtualServices.Count: > 0 } => "Nav_Services",
        _ when topology.Groups.SelectMany(group => group.Resources).All(resource => resource is VmResource) => "Path_Machines",
        { Groups: [{ OnEveryMember: false }] } => "Path_Resources",
        _ => "Group_Resources",
    };

    private static int HeightOf(IEnumerable<PathBox> boxes) => boxes.Sum(box => (int)box.Size + Gap);

    private static PathColumn Fit(PathColumn column)
    {
        // The servers leave room for the button that adds one.
        var room = column.Kind == "servers" ? MostHeight - MoreLinkHeight : MostHeight;
        if (HeightOf(column.Boxes) <= room)
            return column;
        var ordered = column.Boxes.OrderBy(box => (ClusterJudge.Rank(box.Grade), !box.NeedsAttention, !box.IsActive)).ToList();
        var count = (room - MoreLinkHeight) / (ordered.Max(box => (int)box.Size) + Gap);
        return column with { Boxes = ordered[..count], Omitted = ordered[count..] };
    }

    /// <summary>The lines of the omitted boxes end at the link that stands for them.</summary>
    private static Dictionary<string, int> Middles(PathColumn column)
    {
        var middles = new Dictionary<string, int>(StringComparer.Ordinal);
        var top = column.Top;
        foreach (var box in column.Boxes)
        {
            middles[box.Key] = top + ((int)box.Size / 2);
            top += (int)box.Size + Gap;
        }

        foreach (var box in column.Omitted)
            middles[box.Key] = top + (MoreLinkHeight / 2);
        return middles;
    }

    private PathModel WithServersOf(string wanted)
    {
        var shown = _columns.SelectMany(column => column.Boxes).Select(box => box.Subject).OfType<ServiceSum>().ToList();
        if (shown.Count == 0)
            return new(_columns, Service: "");
        var chosen = shown.MinBy(service => (service.Row.Name != wanted, ClusterJudge.Rank(service.Grade)))!;
        var name = chosen.Row.Name;
        var heading = new Phrase("Path_ServersOf", ("service", name));
        var servers = Fit(new("servers", heading, _services.Servers(chosen), "services/" + Uri.EscapeDataString(name)));
        return new([.. _columns, Connect(servers)], name);
    }

    private void Add(PathColumn column)
    {
        if (column.Boxes.Count > 0)
            _columns.Add(Connect(column));
    }

    private PathColumn Connect(PathColumn column)
    {
        if (_columns.Count == 0)
            return column;
        var starts = Middles(_columns[^1]);
        var ends = Middles(column);
        var lines =
            from box in column.Boxes.Concat(column.Omitted)
            from source in box.Sources
            where starts.ContainsKey(source.Key)
            group (source.Flow, Rate: box.Rate / box.Sources.Count) by (From: starts[source.Key], To: ends[box.Key]) into bundle
            select new PathLine(bundle.Key.From, bundle.Key.To, bundle.Max(one => one.Flow), WidthOf(bundle.Sum(one => one.Rate)));
        return column with { Lines = [.. lines.OrderBy(line => line.Flow)] };
    }

    private int WidthOf(double rate) => _totalRate > 0 ? Math.Max(ThinnestLine, (int)(WidestLine * rate / _totalRate)) : UnmeasuredLine;
}
