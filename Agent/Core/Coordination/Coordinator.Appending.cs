using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Resources that a revision appends to a running group.</summary>
internal sealed partial class Coordinator
{
    /// <summary>
    /// Null unless the group runs without its last resources. They need an order to start, with every check of a first start: the node
    /// may have stopped the group by the time the order arrives, and then starts all of it. No order to keep the group is given meanwhile,
    /// because that is how a member recognises a coordinator of the first release (<see cref="LocalGroups.RestartUnextended"/>).
    /// </summary>
    private Wait? Append(Group group, Desk desk, Standing standing)
    {
        var (keeper, word) = (standing.Keeper, WordAt(standing.Keeper, group.Name));
        if (standing.Running.Count != 1 || word is { State: GroupState.Starting, ObeyedTerm: 0 }
            || word.Hash == desk.Holds(group) || !GroupHash.IsOfPrefix(word.Hash, group.Resources))
            return null;
        if (keeper != node.Self && node.Peer(keeper).Last!.Revision != node.Revision)
            return Wait.None;
        var ordered = desk is { Given: true, Starts: true } && desk.Target == keeper && !Obeyed(keeper, group.Name, desk.Number);
        if (word.State == GroupState.Starting || ordered)
            return new Wait("start", node.Name(keeper));
        if (desk is { Given: true, Target: >= 0 } && desk.Target != keeper)
            return null;
        if (word.Eligibility.State is EligibilityState.Unready or EligibilityState.Pending)
            return new Wait("conditions", node.Name(keeper)); // a start that fails would stop the whole group
        if ((HeldElsewhere(group, keeper) ?? _outsiders.MayRun(group) ?? Unordered(group, desk, keeper)) is { } wait)
            return wait;
        Give(group, desk, keeper, standing, starts: true);
        return new Wait("start", node.Name(keeper));
    }
}
