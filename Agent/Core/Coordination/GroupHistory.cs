using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>What the planner needs of one group's past in this view.</summary>
internal sealed class GroupHistory
{
    private CandidateFacts?[] _candidates = [];

    /// <summary>The last start was ordered on this node in spite of so many failures.</summary>
    private (int Node, int Failures)? _retry;

    /// <summary>See <see cref="GroupFacts.Best"/>.</summary>
    public (int Node, Instant Since) Best { get; private set; } = (-1, Instant.Past);

    /// <summary>No member has reported a failure in this view.</summary>
    public bool IsWithoutFailures => Array.TrueForAll(_candidates, facts => facts is null || facts.FailedAt == Instant.Past);

    public bool IsRetry(int node, int failures) => _retry == (node, failures);

    public void NoteStart(int node, int failures, int threshold) => _retry = failures >= threshold ? (node, failures) : null;

    public void NoteBest(int node, Instant now)
    {
        if (Best.Node != node)
            Best = (node, now);
    }

    public CandidateFacts NoteReport(int member, GroupEntry report, Instant now)
    {
        if (member < 0)
            return CandidateFacts.Plain;
        if (member >= _candidates.Length)
            Array.Resize(ref _candidates, member + 1);
        return _candidates[member] = CandidateFacts.Follow(_candidates[member], report.Eligibility, report.FailCount, now);
    }
}
