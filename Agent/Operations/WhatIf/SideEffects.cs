using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>The impacts of a prediction that interrupt no client: fenced nodes, edits that wait, and lost failovers.</summary>
internal sealed class SideEffects(ClusterView view, TopologyDelta delta, OperationRequest? action)
{
    /// <summary>Not the node that an operator asks to fence.</summary>
    public IEnumerable<Impact> Fencing(ChangeOutcome outcome) =>
        from node in outcome.Fenced
        where !(action?.Kind == OperationKind.Fence && node == (action.Target ?? action.Node)) && !KnownOff.HasShutDown(view, node)
        where delta.Before.Nodes.Count == 2 || !KnownOff.WasFenced(view, node) // a larger cluster repeats that whatever is changed
        select new Impact(ImpactKind.Node, node, ImpactEffect.Fence, Sentence.Text(
            $"Node {node} is fenced, because it does not answer and might run a group that has to start. That group waits for it."));

    public IReadOnlyList<Impact> Latent(ChangeOutcome outcome) =>
        [.. delta.After.Groups.SelectMany(group => new[] { Deferral(group, outcome), FailoverLoss(group, outcome) }).OfType<Impact>()];

    public static bool NeedsProof(ClusterTopology topology, Group group) => topology.Quorum.NoQuorum != NoQuorumPolicy.Stop
        || (group.Takeover != TakeoverPolicy.Timeout && group.Resources.Any(GroupTakeover.OutlivesAgent));

    private Impact? Deferral(Group group, ChangeOutcome outcome)
    {
        var old = delta.Before.Groups.FirstOrDefault(g => g.Name == group.Name)?.Resources ?? [];
        var isEdited = group.Resources.Intersect(delta.Resources).Any()
            || !old.Select(r => r.Name).SequenceEqual(group.Resources.Select(r => r.Name), StringComparer.Ordinal);
        if (!isEdited || outcome.After.FirstOrDefault(r => r.Groups.Any(g => g.Group == group.Name && g.DeferredEdit is not null))
            is not { Node: var owner })
            return null;
        return Of(group, ImpactEffect.Defer, owner, group.Unmanaged == true
            ? (Sentence)$"The edit of {group.Name} waits until the group is managed again. It runs unchanged until then."
            : $"The edit of {group.Name} waits for the end of the maintenance of {owner}. It runs unchanged until then.");
    }

    private Impact? FailoverLoss(Group group, ChangeOutcome outcome) =>
        !group.OnEveryMember && delta.Before.Groups.FirstOrDefault(g => g.Name == group.Name) is { } old
        && OwnerIn(outcome.Before, old) is { } former && Obstacle(delta.Before, old, former, outcome.Before) is null
        && OwnerIn(outcome.After, group) is { } owner && Obstacle(delta.After, group, owner, outcome.After) is { } why
            ? Of(group, ImpactEffect.NoFailover, owner.Node, $"Group {group.Name} loses its failover: {why}.")
            : null;

    private static NodeReport? OwnerIn(IReadOnlyList<NodeReport> reports, Group group) =>
        reports.FirstOrDefault(report => report.Runs(group.Name));

    /// <summary>Why the group would stay down if its owner failed; null: it would not.</summary>
    private static Sentence? Obstacle(ClusterTopology topology, Group group, NodeReport owner, IReadOnlyList<NodeReport> reports)
    {
        var candidates = reports.FirstOrDefault(r => r.Node == owner.Membership.Coordinator)?.Placement
            .FirstOrDefault(plan => plan.Group == group.Name)?.Candidates ?? [];
        // A constraint rules a node out only while the other group stays where it is, and a lost ping only beside a better node.
        if (!candidates.Any(c => c.Node != owner.Node
            && (c.Verdict != "ruled-out" || c.Reason is "with" or "after" or "followers" or "ping-lost")))
            return $"no node but {owner.Node} may run it";
        var votes = topology.Nodes.FirstOrDefault(node => node.Name == owner.Node)?.Votes ?? 0;
        if (topology.Quorum is { Policy: QuorumPolicy.Majority or QuorumPolicy.Witness, NoQuorum: not NoQuorumPolicy.Ignore }
            && owner.Membership.Votes - votes < owner.Membership.VotesNeeded)
            return $"the others have no quorum without {owner.Node}";
        return NeedsProof(topology, group) && !(owner.WatchdogMs > 0) && FencePlan.Levels(topology, owner.Node).Count == 0
            ? (Sentence)$"nothing can fence {owner.Node}"
            : null;
    }

    private static Impact Of(Group group, string effect, string owner, Sentence message) =>
        new(ImpactKind.Group, group.Name, effect, Sentence.Text(message)) { Group = group.Name, From = owner };
}
