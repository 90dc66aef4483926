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

    /// <value>
    /// A port of this node that has failed the new owner's test since the yield. Only that can show a repair, because a test that has
    /// passed all along has missed the fault.
    /// </value>
    public int? ClosedPort { get; init; }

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
            return Unmarked();
        if (facts.Failure is null || facts.PeerBacksOff || IsBackingOff(now))
            return this;
        var doublings = now < BackOffEnds + Forgotten ? Math.Min(Doublings + 1, MostDoublings) : 0;
        return new(Group, Boot, now + (FirstBackOff * (1 << doublings)), doublings, facts.Failure);
    }

    /// <summary>This node is worth another try after its repair, or when the owner has yielded too and has nowhere to go.</summary>
    internal ServedYield AsStandby(ServedFacts facts, Instant now)
    {
        if (Mark is null || (facts is { OwnerIsStuck: true, Failure: not null } && !IsBackingOff(now)))
            return Unmarked();
        if (facts.OwnPorts.FirstOrDefault(test => test.Failure is not null) is { } closed)
            return this with { ClosedPort = ClosedPort ?? closed.Port };
        return facts.OwnPorts.Any(test => test.Port == ClosedPort) ? Unmarked() : this;
    }

    private ServedYield Unmarked() => this with { Mark = null, ClosedPort = null };
}
