namespace ClusterPortal.Client.Model.Live;

/// <summary>The traffic's path from left to right: clients, VIPs, nodes, and real servers or resources.</summary>
/// <param name="Rows">The height in boxes. It depends only on the topology.</param>
public sealed record PathModel(int Rows, IReadOnlyList<PathColumn> Columns);

/// <param name="Lines">Those that come from the previous column.</param>
public sealed record PathColumn(Phrase Heading, IReadOnlyList<PathBox> Boxes, IReadOnlyList<PathLine> Lines);

/// <param name="Key">Unique in its column.</param>
/// <param name="Grade">good, warn, bad, unknown, busy or waiting.</param>
public sealed record PathBox(string Key, Phrase Title, string Grade, Phrase State)
{
    /// <value>It is a VIP, or a node that runs a group.</value>
    public bool IsActive { get; init; }

    /// <value>The page or table with its details, relative to the cluster.</value>
    public string? Section { get; init; }

    /// <value>What its menu acts on: a GroupRow, a NodeStatus or a PathServer; null: it has no menu.</value>
    public object? Subject { get; init; }

    /// <value>The boxes of the previous column that lead to it.</value>
    public IReadOnlyList<(string Key, Flow Flow)> Sources { get; init; } = [];

    public bool NeedsAttention => Grade is "bad" or "warn" or "unknown" or "busy";
}

public sealed record PathServer(string Service, Services.ServerRow Server);

/// <param name="From">The row's middle, in boxes from the top.</param>
public sealed record PathLine(double From, double To, Flow Flow);

/// <summary>Of lines that share their ends, the later value is drawn.</summary>
public enum Flow
{
    Idle,
    Broken,
    Carries,
}
