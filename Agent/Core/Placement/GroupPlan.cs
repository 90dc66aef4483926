using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Placement;

/// <summary>Where a group should run, and why.</summary>
/// <param name="Target">-1: nowhere.</param>
/// <param name="Candidates">Every node, in the order of the topology.</param>
/// <param name="ExpiresAt">When a delay ends, so that the same facts may give another plan.</param>
public sealed record GroupPlan(GroupFacts Group, int Target, IReadOnlyList<Candidate> Candidates, Instant ExpiresAt)
{
    /// <value>The node with the best score, whether or not the group moves there; -1: none.</value>
    public int Best { get; init; } = -1;
}

/// <param name="Obstacles">All that rules the node out. Operators see the first as the reason.</param>
public sealed record Candidate(CandidateReason Reason, int? Score, IReadOnlyList<Obstacle> Obstacles)
{
    public CandidateVerdict Verdict => Reason switch
    {
        CandidateReason.RuledOut => CandidateVerdict.RuledOut,
        CandidateReason.LowerScore or CandidateReason.NotReady => CandidateVerdict.Possible,
        _ => CandidateVerdict.Chosen,
    };
}

public enum CandidateVerdict
{
    Chosen,
    Possible,
    RuledOut,
}

/// <summary>Why a node is chosen, or is not.</summary>
public enum CandidateReason
{
    RuledOut,
    LowerScore,

    /// <summary>It is the best node, but its conditions are pending or settling.</summary>
    NotReady,
    Preferred,

    /// <summary>The group failed there, but no other node is left.</summary>
    Retry,
    Sticky,
    Move,
    Failback,
    Maintenance,
    Unmanaged,
    Clone,
}
