using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Contracts;

public sealed record TopologyDocument(string Json, string ETag, long Revision);

/// <summary>What a change would do. With errors among the problems there is nothing but them and the differences.</summary>
/// <param name="Problems">Errors, which prevent the change, and warnings, which do not.</param>
/// <param name="Changes">The differences from the newest revision.</param>
public sealed record TopologyPlan(IReadOnlyList<ValidationProblem> Problems, IReadOnlyList<TopologyChange> Changes)
{
    /// <summary>The <see cref="Consent"/> of a plan without impacts and caveats.</summary>
    public const string NoImpact = "none";

    /// <summary>The code of the warning that a new cluster repeats an existing or deleted one.</summary>
    public const string DuplicateCluster = "duplicate-cluster";

    /// <value>What each node would do, in the order in which they would take the change.</value>
    public IReadOnlyList<NodePlan> Nodes { get; init; } = [];

    /// <value>Each VIP, virtual service and resource that would be interrupted and each node that would be fenced, the worst first.</value>
    public IReadOnlyList<Impact> Impacts { get; init; } = [];

    /// <value>What clients would not notice yet: edits that wait, and groups that lose their failover. Every allowance covers it.</value>
    public IReadOnlyList<Impact> LatentImpacts { get; init; } = [];

    /// <value>Names the impacts and caveats of this plan. A call that passes it as <c>accept</c> is refused if it would do worse.</value>
    public string? Consent { get; init; }

    /// <value>How it may interrupt service beyond <see cref="Impacts"/>, in English.</value>
    public IReadOnlyList<string> Caveats { get; init; } = [];

    public IReadOnlyList<KeyedMessage?>? KeyedCaveats { get => KeyedText.Of(Caveats); init => Caveats = KeyedText.Link(Caveats, value); }

    /// <value>Why the portal would refuse it now although it is valid, in English; null: it would not.</value>
    public string? Refusal { get; init; }

    public KeyedMessage? KeyedRefusal { get => KeyedText.Of(Refusal); init => Refusal = KeyedText.Link(Refusal, value); }

    /// <value>The groups that would start, stop or move.</value>
    public IReadOnlyList<PlannedMove> Moves { get; init; } = [];

    /// <value>The open connections that would break.</value>
    public IReadOnlyList<HurtConnections> Hurt { get; init; } = [];

    /// <value>What the prediction rests on where it is not known, in English.</value>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <value>The new timing beside the measured delays of heartbeats. Null when the timing stays as it is.</value>
    public TimingReview? Timing { get; init; }

    /// <value>Whether the cluster would survive any single failure after the change; null without changes or with errors.</value>
    public FailoverReadiness? Readiness { get; init; }
}
