using ClusterPortal.Agent.Core.Configuration;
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

    /// <summary>It ends with the revision, in which the node has that position.</summary>
    private (Group Declared, int Node)? _lastOwner;

    /// <summary>The node for whose next check a move waits: the target before the stop, and the last owner before the start.</summary>
    public string? Awaited { get; private set; }

    /// <summary>See <see cref="GroupFacts.Best"/>.</summary>
    public (int Node, Instant Since) Best { get; private set; } = (-1, Instant.Past);

    /// <summary>No member has reported a failure in this view.</summary>
    public bool IsWithoutFailures => Array.TrueForAll(_candidates, facts => facts is null || facts.FailedAt == Instant.Past);

    public bool IsRetry(int node, int failures) => _retry == (node, failures);

    public void NoteStart(int node, int failures, int threshold) => _retry = failures >= threshold ? (node, failures) : null;

    /// <summary>See <see cref="GroupFacts.LastOwner"/>.</summary>
    public int LastOwner(Group declared) => _lastOwner is { } last && ReferenceEquals(last.Declared, declared) ? last.Node : -1;

    /// <returns>When <see cref="Awaited"/> ends.</returns>
    public Instant FollowOwner(GroupPlan plan, PlacementInput input)
    {
        var group = plan.Group;
        Awaited = null;
        if (group.Owner >= 0)
        {
            var mayBeShared = IsFaulted(group.Owner) && SharedFault.MayPass(group.Declared);
            _lastOwner = mayBeShared && plan.Target < 0 ? (group.Declared, group.Owner) : null;
            if (mayBeShared && plan.Target >= 0 && group.At(plan.Target).Eligibility.State == EligibilityState.Settling)
                return Await(plan.Target, noticedFirst: group.Owner);
        }
        else if (group is { LastOwner: >= 0, MoveTarget: < 0 } && plan.Target >= 0 && IsFaulted(group.LastOwner))
        {
            return Await(group.LastOwner, noticedFirst: plan.Target);
        }

        return Instant.Never;

        bool IsFaulted(int node) => group.At(node).Eligibility.State == EligibilityState.Faulted && !input.Nodes[node].Standby;

        Instant Await(int node, int noticedFirst)
        {
            var until = group.At(noticedFirst).ChangedAt + SharedFault.Lag(group.Declared);
            if (until <= input.Now)
                return Instant.Never;
            Awaited = input.Nodes[node].Name;
            return until;
        }
    }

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
