using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// Decides when this node yields one group that clients get no answer from. Yielding only marks the node as the last resort, so the
/// coordinator moves the group as for any other reason, and never stops it for lack of a better node.
/// </summary>
public sealed class ServedYield(string group)
{
    private const int MostDoublings = 6;

    private static readonly TimeSpan FirstBackOff = TimeSpan.FromMinutes(5);

    /// <summary>So long after its back-off has ended, the next one is short again.</summary>
    private static readonly TimeSpan Forgotten = TimeSpan.FromDays(1);

    private Instant? _ownerSince;
    private Instant? _backOffEnds;
    private int _doublings;

    /// <value>Null: the node has not yielded. It outlasts the back-off, so that no failback returns the group to a broken node.</value>
    public ConditionReport? Mark { get; private set; }

    public bool IsBackingOff(Instant now) => _backOffEnds is { } end && now < end;

    /// <param name="grace">Observers need this long to judge a new owner.</param>
    public void Take(ServedFacts facts, Instant now, TimeSpan grace)
    {
        _ownerSince = facts.IsOwner ? _ownerSince ?? now : null;
        if (_ownerSince is not { } since)
        {
            // The owner has yielded too and has nowhere to go, so this node is worth another try.
            if (facts is { OwnerIsStuck: true, Failure: not null } && !IsBackingOff(now))
                Mark = null;
        }
        else if (now >= since + grace && facts.IsServed)
        {
            Mark = null;
        }
        else if (now >= since + grace && facts is { Failure: { } failure, PeerBacksOff: false } && !IsBackingOff(now))
        {
            _doublings = _backOffEnds is { } end && now < end + Forgotten ? Math.Min(_doublings + 1, MostDoublings) : 0;
            _backOffEnds = now + (FirstBackOff * (1 << _doublings));
            Mark = new()
            {
                Group = group,
                Name = ConditionReport.ServedKind,
                Kind = ConditionReport.ServedKind,
                State = ConditionState.Failing,
                RulesOut = true,
                Detail = Sentence.Text(failure),
            };
        }
    }
}

/// <summary>What a node has learned about one group from the members that it hears.</summary>
/// <param name="Failure">Null unless all observers agree that a VIP or service is not served.</param>
/// <param name="IsServed">An observer gets answers, and no test fails or waits.</param>
/// <param name="OwnerIsStuck">The owner has just yielded, and the coordinator has no other node for the group.</param>
public readonly record struct ServedFacts(bool IsOwner, Sentence? Failure, bool IsServed, bool PeerBacksOff, bool OwnerIsStuck);
