using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Placement;

/// <summary>Where a group should run, and why.</summary>
/// <param name="Target">-1: nowhere.</param>
/// <param name="Candidates">Every node, in the order of the topology.</param>
/// <param name="LookAgainAt">When the answer may change by time alone.</param>
public sealed record GroupPlan(GroupFacts Group, int Target, IReadOnlyList<Candidate> Candidates, Instant LookAgainAt)
{
    /// <value>The node with the best score, whether or not the group moves there; -1: none.</value>
    public int Best { get; init; } = -1;
}

/// <param name="Verdict">chosen, possible, ruled-out.</param>
/// <param name="Reason">Why chosen, or why not.</param>
/// <param name="Obstacles">All that rules the node out, the first being the reason.</param>
public sealed record Candidate(string Verdict, int? Score, string Reason, IReadOnlyList<Obstacle> Obstacles);

/// <param name="Reason">A word of docs/placement.md.</param>
/// <param name="Group">The other group, where a constraint stands in the way.</param>
public readonly record struct Obstacle(string Reason, string? Group = null);
