using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Finds, while all is well, the groups that would not fail over by themselves.</summary>
internal sealed class FailoverRisks(ClusterConfig cluster, Electorate quorum)
{
    /// <summary>Nodes without which the others have no quorum.</summary>
    private NodeSet _indispensable;

    /// <summary>Nodes that only an operator can confirm off.</summary>
    private NodeSet _unfenced;

    /// <summary>True if the risks may have changed.</summary>
    public bool Update(StopProof proof)
    {
        var (indispensable, unfenced) = (NodeSet.None, NodeSet.None);
        foreach (var other in cluster.Nodes)
        {
            indispensable = quorum.Quorate(cluster.Nodes.Without(other)) ? indispensable : indispensable.With(other);
            unfenced = proof.LacksFencing(other) ? unfenced.With(other) : unfenced;
        }

        var changed = indispensable != _indispensable || unfenced != _unfenced;
        (_indispensable, _unfenced) = (indispensable, unfenced);
        return changed;
    }

    public FailoverRisk? Of(GroupPlan plan, StopProof proof)
    {
        var group = plan.Group.Declared;
        if (group.Disabled || group.OnEveryMember || group.Unmanaged == true || cluster.Topology.Nodes.Count < 2)
            return null;
        var owners = NodeSet.None;
        foreach (var (i, candidate) in plan.Candidates.Index())
        {
            if (!candidate.Obstacles.Any(obstacle => obstacle.Kind is ObstacleKind.NoRole or ObstacleKind.NotPreferred))
                owners = owners.With(cluster.Roster.IndexOf(cluster.Topology.Nodes[i].Name));
        }

        var (reason, nodes) = owners.Count == 1 ? (FailoverRisk.OneNode, owners)
            : !(owners & _indispensable).IsEmpty ? (FailoverRisk.NoQuorum, owners & _indispensable)
            : (FailoverRisk.NoFencing, proof.NeedsNodeOff(group) ? owners & _unfenced : NodeSet.None);
        return nodes.IsEmpty ? null : new FailoverRisk(reason, cluster.Roster.Names(nodes));
    }
}
