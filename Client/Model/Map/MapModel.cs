namespace ClusterPortal.Client.Model.Map;

/// <summary>The cluster map, in units of the picture: everything is placed, nothing is left to the drawing.</summary>
public sealed record MapModel(
    double Width,
    double Height,
    IReadOnlyList<MapHull> Hulls,
    IReadOnlyList<MapLink> Links,
    IReadOnlyList<MapNode> Nodes)
{
    public IReadOnlyList<MapUpstream> Upstreams { get; init; } = [];
}

/// <summary>A router, or the cloud, above the nodes to which it delivers traffic.</summary>
/// <param name="Router">Null: the cloud.</param>
public sealed record MapUpstream(Box Box, string? Router, IReadOnlyList<MapFeed> Feeds)
{
    public string Grade => Feeds.All(feed => feed.IsUp) ? "good" : Feeds.Any(feed => feed.IsUp) ? "warn" : "bad";
}

/// <param name="Shape">SVG path data.</param>
public sealed record MapFeed(string Node, bool IsUp, string Shape);

public readonly record struct Box(double X, double Y, double Width, double Height)
{
    public double CenterX => X + (Width / 2);

    public double CenterY => Y + (Height / 2);

    public double Right => X + Width;

    public double Bottom => Y + Height;

    public bool Touches(Box other) => X < other.Right && other.X < Right && Y < other.Bottom && other.Y < Bottom;
}

/// <summary>A partition: the nodes inside see exactly each other.</summary>
/// <param name="Number">From 1, the strongest first.</param>
public sealed record MapHull(Box Box, int Number, bool Quorate, int Votes, int VotesTotal, string? Coordinator, IReadOnlyList<string> Members);

/// <param name="State">Word: member, coordinator, no-quorum, standby, maintenance, silent, agent-away, not-enrolled, never.</param>
/// <param name="Badges">Virtual addresses it answers for.</param>
public sealed record MapNode(Box Box, string Name, string Grade, string State, bool Coordinator, int Priority, int Votes,
    IReadOnlyList<string> Badges)
{
    /// <value>Its percentage of the packets for active-active services; null: it has none of those, or there is no traffic.</value>
    public int? Share { get; init; }
}

/// <summary>One heartbeat path between two nodes.</summary>
/// <param name="Shape">SVG path data.</param>
/// <param name="State">Word: up, one-way, late, down, unknown.</param>
/// <param name="Label">Round trips as both ends measured them, empty where none was; null: no label stands at the line.</param>
/// <param name="LabelX">The middle of the label's foot.</param>
public sealed record MapLink(string From, string To, string Path, string Grade, string State, string Shape, string? Label, double LabelX, double LabelY);
