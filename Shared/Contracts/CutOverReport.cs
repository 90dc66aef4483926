namespace ClusterPortal.Shared.Contracts;

/// <summary>Where a node stands in the cut-over from keepalived, heartbeat, ldirectord or Pacemaker.</summary>
public sealed record CutOverReport
{
    /// <value>The agent changes nothing and sends no heartbeats.</value>
    public bool Observing { get; init; }

    /// <value>Predecessors that run here or start at boot. Known only while observing.</value>
    public IReadOnlyList<string> Predecessors { get; init; } = [];

    /// <value>Predecessors that a take-over has disabled here, and that a hand-back would restore.</value>
    public IReadOnlyList<string> Retired { get; init; } = [];

    /// <value>Groups of which everything runs here.</value>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <value>Groups of which only a part runs here, or which are being started or stopped.</value>
    public IReadOnlyList<string> PartialGroups { get; init; } = [];

    /// <value>Where the host differs from the topology; at most 100.</value>
    public IReadOnlyList<string> Differences { get; init; } = [];

    public IReadOnlyList<KeyedMessage?>? KeyedDifferences
    {
        get => KeyedText.Of(Differences);
        init => Differences = KeyedText.Link(Differences, value);
    }

    /// <value>What prevents a take-over; at most 100.</value>
    public IReadOnlyList<string> Obstacles { get; init; } = [];

    public IReadOnlyList<KeyedMessage?>? KeyedObstacles
    {
        get => KeyedText.Of(Obstacles);
        init => Obstacles = KeyedText.Link(Obstacles, value);
    }

    /// <value>What the previous software does on this node. Null: the agent does not observe.</value>
    public WatchReport? Watch { get; init; }
}
