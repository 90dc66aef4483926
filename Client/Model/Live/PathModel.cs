using ClusterPortal.Client.Model.Services;

namespace ClusterPortal.Client.Model.Live;

/// <summary>The traffic's path from left to right: clients, nodes, services or resources, and the servers of one service.</summary>
/// <param name="Service">The service whose servers are shown; empty in a cluster without services.</param>
public sealed record PathModel(IReadOnlyList<PathColumn> Columns, string Service);

/// <param name="Kind">clients, nodes, services or servers.</param>
/// <param name="List">The page that lists all of its kind, relative to the cluster.</param>
public sealed record PathColumn(string Kind, Phrase Heading, IReadOnlyList<PathBox> Boxes, string List)
{
    /// <value>Pixels above its first box.</value>
    public int Top { get; init; }

    /// <value>The boxes for which there is no room.</value>
    public IReadOnlyList<PathBox> Omitted { get; init; } = [];

    /// <value>Those that come from the previous column.</value>
    public IReadOnlyList<PathLine> Lines { get; init; } = [];
}

/// <param name="Grade">good, warn, bad, unknown, busy or waiting.</param>
public sealed record BoxState(string Grade, Phrase Text)
{
    public BoxState(string grade, string key)
        : this(grade, new Phrase(key))
    {
    }
}

/// <param name="Key">Unique in its column.</param>
public sealed record PathBox(string Key, Phrase Title, BoxState State, BoxSize Size)
{
    public string Icon { get; init; } = "box";

    /// <value>It is a node that runs a group.</value>
    public bool IsActive { get; init; }

    /// <value>The page with its details, relative to the cluster.</value>
    public string Section { get; init; } = "services";

    /// <value>What its menu acts on: a GroupRow, a NodeStatus, a ServiceSum or a PathServer.</value>
    public object? Subject { get; init; }

    /// <value>The VIPs that a node holds. On the clients' box: the VIPs that no node holds.</value>
    public IReadOnlyList<string> Vips { get; init; } = [];

    /// <value>The groups without a VIP that a node runs.</value>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <value>What a node checks, the worst first.</value>
    public IReadOnlyList<NodeCheck> Checks { get; init; } = [];

    /// <value>New connections a second.</value>
    public double Rate { get; init; }

    /// <value>The boxes of the previous column that lead to it.</value>
    public IReadOnlyList<PathSource> Sources { get; init; } = [];

    public string Grade => State.Grade;

    public bool NeedsAttention => Grade is "bad" or "warn" or "unknown" or "busy";
}

/// <summary>The values are heights in pixels.</summary>
public enum BoxSize
{
    OneLine = 40,
    TwoLines = 56,
    ThreeLines = 84,
}

/// <param name="Share">Its part of the new connections of its service, from 0 to 1.</param>
public sealed record PathServer(string Service, ServerRow Server, double Share);

public sealed record PathSource(string Key, Flow Flow);

/// <summary>Its ends are pixels from the top of the picture.</summary>
public sealed record PathLine(int From, int To, Flow Flow, int Width);

/// <summary>Of lines that share their ends, the later value is drawn.</summary>
public enum Flow
{
    Idle,
    Broken,
    Carries,
}
