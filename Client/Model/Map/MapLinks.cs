using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Map;

/// <summary>One line for each heartbeat path between two nodes, told from what both ends hear.</summary>
public static class MapLinks
{
    private const double Spread = 16;

    /// <summary>How far a line swings out to pass a node in its way.</summary>
    private const double Bend = 80;

    /// <summary>Between more nodes only the lines that need a look are labelled: the matrix has the others.</summary>
    private const int Few = 4;

    /// <summary>Letters of a state in words, at most.</summary>
    private const int StateLetters = 15;

    public static IReadOnlyList<MapLink> Of(ClusterStatus status, IReadOnlyList<MapNode> nodes, DateTimeOffset now)
    {
        var words = ClusterView.Of(status, now).Reports.ToDictionary(report => report.Node, StringComparer.Ordinal);
        var paths = status.Topology.Paths.Select(p => p.Name).ToList();
        var pairs = new List<List<Drawn>>();
        for (var i = 0; i < nodes.Count; i++)
        {
            for (var j = i + 1; j < nodes.Count; j++)
                pairs.Add([.. paths.Select((path, p) => Draw(nodes, nodes[i], nodes[j], path, (p - ((paths.Count - 1) / 2.0)) * Spread, words))]);
        }

        var labels = new MapLabels(nodes, [.. pairs.SelectMany(p => p).SelectMany(d => d.Lines)]);
        // Who hears each other partly is said whatever it costs, so those choose their places first.
        var partly = pairs.Select(Partly).OfType<Drawn>().ToDictionary(d => d, d => labels.Place(d.Middle, d.Side, StateLetters, must: true));
        return [.. pairs.SelectMany(pair => pair.Select(d => Labelled(d, partly.TryGetValue(d, out var place) ? place : nodes.Count <= Few && !pair.Exists(partly.ContainsKey) ? RoundTrip(d, labels) : null)))];
    }

    /// <summary>The one of a pair's lines that is worth a word: of those between two that hear each other on some paths only.</summary>
    private static Drawn? Partly(List<Drawn> pair) =>
        pair.Find(d => d.Link.Grade == "warn") ?? (pair.Exists(d => d.Link.Grade == "good") ? pair.Find(d => d.Link.Grade == "bad") : null);

    /// <summary>Slanted lines cross others; the matrix has their round trips.</summary>
    private static (double X, double Y)? RoundTrip(Drawn drawn, MapLabels labels) =>
        drawn.Link is { Grade: "good", Label.Length: > 0 } && !drawn.Slanted ? labels.Place(drawn.Middle, drawn.Side, drawn.Link.Label.Length) : null;

    private static MapLink Labelled(Drawn drawn, (double X, double Y)? place) =>
        place is (var x, var y) ? drawn.Link with { LabelX = x, LabelY = y } : drawn.Link with { Label = null };

    private static Drawn Draw(IReadOnlyList<MapNode> nodes, MapNode from, MapNode to, string path, double offset, Dictionary<string, NodeReport> words)
    {
        var there = Hears(words, from.Name, to.Name, path);
        var back = Hears(words, to.Name, from.Name, path);
        var (grade, state) = Judge(there, back);
        var line = new Segment(from.Box.CenterX, Middle(from), to.Box.CenterX, Middle(to)).Shifted(offset);
        var bend = Blocked(nodes, from, to) ? Bend : 0;
        var (control, middle) = (line.Shifted(bend).At(0.5), line.Shifted(bend / 2)); // a curve passes half way to its control point
        var top = middle.At(0.5);
        var shape = bend == 0 ? F($"M{line.X1:0.#} {line.Y1:0.#}L{line.X2:0.#} {line.Y2:0.#}") : F($"M{line.X1:0.#} {line.Y1:0.#}Q{control.X:0.#} {control.Y:0.#} {line.X2:0.#} {line.Y2:0.#}");
        return new Drawn(
            new MapLink(from.Name, to.Name, path, grade, state, shape, RoundTrips(there, back), 0, 0),
            [new(line.X1, line.Y1, top.X, top.Y), new(top.X, top.Y, line.X2, line.Y2)],
            middle, offset < 0 ? -1 : 1, Slanted(from, to));
    }

    /// <summary>Another node stands in the straight way.</summary>
    private static bool Blocked(IReadOnlyList<MapNode> nodes, MapNode from, MapNode to) =>
        !Slanted(from, to) && nodes.Any(n => n != from && n != to && (Level(from, to)
            ? Level(from, n) && Between(n.Box.CenterX, from.Box.CenterX, to.Box.CenterX)
            : Math.Abs(n.Box.CenterX - from.Box.CenterX) <= 1 && Between(Middle(n), Middle(from), Middle(to))));

    private static bool Between(double value, double a, double b) => value > Math.Min(a, b) && value < Math.Max(a, b);

    private static bool Level(MapNode from, MapNode to) => Math.Abs(Middle(to) - Middle(from)) <= 1;

    private static bool Slanted(MapNode from, MapNode to) => !Level(from, to) && Math.Abs(to.Box.CenterX - from.Box.CenterX) > 1;

    /// <summary>The same height for all boxes of a row, however many badges hang below.</summary>
    private static double Middle(MapNode node) => node.Box.Y + (MapLayout.NodeHeight / 2);

    private static PathReport? Hears(Dictionary<string, NodeReport> words, string node, string peer, string path) =>
        words.TryGetValue(node, out var report)
            ? report.Peers.FirstOrDefault(p => p.Node == peer)?.Paths.FirstOrDefault(p => p.Path == path)
            : null;

    private static (string Grade, string State) Judge(PathReport? there, PathReport? back)
    {
        PathState[] known = [.. new[] { there?.State, back?.State }.OfType<PathState>().Where(s => s != PathState.Unknown)];
        if (known.Length == 0)
            return ("unknown", "unknown");
        if (known.All(s => s == PathState.Up))
            return ("good", "up");
        return known.All(s => s == PathState.Down) ? ("bad", "down") : ("warn", "one-way");
    }

    private static string RoundTrips(PathReport? there, PathReport? back) => (there?.RoundTripMs, back?.RoundTripMs) switch
    {
        ({ } a, { } b) => F($"{a:0.00} ⇄ {b:0.00} ms"),
        ({ } a, null) => F($"{a:0.00} ms"),
        (null, { } b) => F($"{b:0.00} ms"),
        _ => "",
    };

    private static string F(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    /// <param name="Lines">What it covers.</param>
    /// <param name="Middle">Where its label goes along.</param>
    private sealed record Drawn(MapLink Link, IReadOnlyList<Segment> Lines, Segment Middle, int Side, bool Slanted);
}
