using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Operations;

/// <summary>What an action does: asks agents, or changes the topology; and how one sees that it is through.</summary>
/// <param name="Subject">What it is about, for people.</param>
internal sealed record ActionPlan(string Subject)
{
    /// <value>Whose agents are asked, one after the other.</value>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    public AgentCommand? Command { get; init; }

    /// <value>How long an agent may take to answer.</value>
    public TimeSpan AnswerWithin { get; init; } = TimeSpan.FromSeconds(10);

    /// <value>Instead of a command.</value>
    public Func<ClusterTopology, ClusterTopology>? Change { get; init; }

    /// <value>Why the topology is changed, when the person gave no reason.</value>
    public Sentence Why { get; init; } = $"";

    /// <value>What is still waited for, in words; null: it is through.</value>
    public Func<ClusterStatus, Sentence?> WaitsFor { get; init; } = static _ => null;

    /// <value>How long that may take.</value>
    public TimeSpan ThroughWithin { get; init; } = UsuallyThroughWithin;

    public static TimeSpan UsuallyThroughWithin => TimeSpan.FromMinutes(2);
}
