using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>
/// This node's last yield of a group that clients got no answer from. A yield only marks the node as the last resort, so the coordinator
/// never stops the group for lack of a better node. Other releases read this as JSON.
/// </summary>
/// <param name="Boot">The boot whose clock <paramref name="BackOffEnds"/> belongs to.</param>
/// <param name="Mark">Set while the node is the last resort. It outlasts the back-off, so no failback goes to a broken node.</param>
public sealed record ServedYield(string Group, uint Boot, Instant BackOffEnds, int Doublings = 0, ConditionReport? Mark = null)
{
    private const int MostDoublings = 6;

    private static readonly TimeSpan FirstBackOff = TimeSpan.FromMinutes(5);

    /// <summary>So long after a back-off has ended, the next one is short again.</summary>
    private static readonly TimeSpan Forgotten = TimeSpan.FromDays(1);

    public static ConditionReport MarkOf(string group, Sentence reason) => new()
    {
        Group = group,
        Name = ConditionReport.ServedKind,
        Kind = ConditionReport.ServedKind,
        State = ConditionState.Failing,
        RulesOut = true,
        Detail = Sentence.Text(reason),
    };

    public bool IsBackingOff(Instant now) => now < BackOffEnds;

    internal ServedYield AsOwner(ServedFacts facts, Instant now)
    {
        if (facts.IsServed)
            return this with { Mark = null };
        if (facts.Failure is null || facts.PeerBacksOff || IsBackingOff(now))
            return this;
        var doublings = now < BackOffEnds + Forgotten ? Math.Min(Doublings + 1, MostDoublings) : 0;
        return this with { Mark = facts.Failure, Doublings = doublings, BackOffEnds = now + (FirstBackOff * (1 << doublings)) };
    }

    /// <summary>This node is worth another try after its repair, or when the owner has yielded too and has nowhere to go.</summary>
    internal ServedYield AsStandby(ServedFacts facts, Instant now)
    {
        var isNeeded = facts is { OwnerIsStuck: true, Failure: not null } && !IsBackingOff(now);
        return facts.IsRepaired || isNeeded ? this with { Mark = null } : this;
    }
}
