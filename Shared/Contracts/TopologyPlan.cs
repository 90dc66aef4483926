using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Contracts;

public sealed record TopologyDocument(string Json, string ETag, long Revision);

/// <summary>What a change would do. With errors among the problems there is nothing but them and the differences.</summary>
public sealed record TopologyPlan(IReadOnlyList<ValidationProblem> Problems, IReadOnlyList<TopologyChange> Changes)
{
    /// <value>In the order in which nodes would take the change.</value>
    public IReadOnlyList<NodePlan> Nodes { get; init; } = [];

    public IReadOnlyList<PlannedMove> Moves { get; init; } = [];

    public IReadOnlyList<HurtConnections> Hurt { get; init; } = [];

    /// <value>What the prediction rests on where it is not known, in English.</value>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <value>Null when the timing stays as it is.</value>
    public TimingReview? Timing { get; init; }

    /// <value>Whether the cluster would survive any single failure after the change; null without changes or with errors.</value>
    public FailoverReadiness? Readiness { get; init; }
}
