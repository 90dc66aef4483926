using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Finds, while all is well, the groups that would not fail over by themselves.</summary>
internal sealed partial class Coordinator
{
    /// <summary>Nodes without which the others have no quorum.</summary>
    private NodeSet _indispensable;

    /// <summary>Nodes of which only an operator can say that they are off.</summary>
    private NodeSet _unfenced;

    private void FollowRisks()
    {
        var (indispensable, unfenced) = (NodeSet.None, NodeSet.None);
        foreach (var other in node.Nodes)
        {
            indispensable = node.Quorum.Quorate(node.Nodes.Without(other)) ? indispensable : indispensable.With(other);
            unfenced = _outsiders.CanProveOff(other) ? unfenced : unfenced.With(other);
        }

        if (indispensable != _indispensable || unfenced != _unfenced)
            _reports.Clear();
        (_indispensable, _unfenced) = (indispensable, unfenced);
    }

    private FailoverRisk? Risk(GroupPlan placement)
    {
        var group = placement.Group.Declared;
        if (group.Disabled || group.OnEveryMember || group.Unmanaged == true || node.Topology.Nodes.Count < 2)
            return null;
        var owners = NodeSet.None;
        foreach (var (i, candidate) in placement.Candidates.Index())
        {
            if (!candidate.Obstacles.Any(obstacle => obstacle.Reason is "no-role" or "not-preferred"))
                owners = owners.With(node.Roster.IndexOf(node.Topology.Nodes[i].Name));
        }

        var (reason, nodes) = owners.Count == 1 ? (FailoverRisk.OneNode, owners)
            : !(owners & _indispensable).IsEmpty ? (FailoverRisk.NoQuorum, owners & _indispensable)
            : (FailoverRisk.NoFencing, _outsiders.NeedsProof(group) ? owners & _unfenced : NodeSet.None);
        return nodes.IsEmpty ? null : new FailoverRisk(reason, node.Roster.Names(nodes));
    }
}
