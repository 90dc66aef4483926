using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>The orders of <see cref="FenceDeputies"/> that name this node. They count only from a member of its installed view.</summary>
internal sealed class ReceivedFenceOrders(ClusterConfig cluster, PeerTable peers)
{
    private FenceOrder[] _current = [];

    /// <summary>The orders that have begun or ended since the last call.</summary>
    public (FenceOrder[] Begun, FenceOrder[] Ended) Follow(View view)
    {
        var before = _current;
        _current = [];
        foreach (var member in view.Members & peers.Up)
        {
            var packet = peers[member].Last!;
            if (packet.FenceOrders.Length > 0 && packet.Accepted == view)
                _current = [.. _current, .. packet.FenceOrders.Where(IsForThisNode)];
        }

        if (before.Length == 0 && _current.Length == 0)
            return ([], []);
        return ([.. _current.Except(before)], [.. before.Except(_current)]);
    }

    /// <summary>Another incarnation than the one that was meant may have returned in good health.</summary>
    private bool IsForThisNode(FenceOrder order) =>
        order.Deputy == cluster.Self && order.Node != cluster.Self && order.Incarnation == peers[order.Node].Incarnation;
}
