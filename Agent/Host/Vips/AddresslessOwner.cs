using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Ends a pair's split-brain on the node that has lost all its declared addresses, as after "nmcli connection down". The peer is
/// recognised by a declared address that it still has, so the two never both give a VIP up.
/// </summary>
/// <param name="changed">A result of <see cref="ObstacleTo"/> has changed. Must not block.</param>
internal sealed class AddresslessOwner(string node, IKernel kernel, AddressKeeper keeper, Action changed)
{
    /// <summary>By VIP: why it is given up. Replaced, never changed.</summary>
    private volatile Dictionary<IPAddress, Sentence> _reasons = [];

    /// <summary>The VIPs for which another host answers too. Each fails its group, as with a lost carrier.</summary>
    public void Take(IReadOnlyDictionary<InterfaceAddress, Claimant> shared, ClusterTopology? topology)
    {
        var ofPeers = shared.Where(claim => claim.Value.Node is { } name && name != node).ToList();
        var reasons = new Dictionary<IPAddress, Sentence>();
        if (ofPeers.Count > 0 && HasLostItsAddresses(topology))
        {
            foreach (var (vip, peer) in ofPeers)
            {
                reasons[vip.Address] = $"{node} has lost its own address, and {peer.Node} answers for {vip.Address}";
                keeper.GiveUp(vip, reasons[vip.Address]);
            }
        }

        var isNews = reasons.Count != _reasons.Count;
        _reasons = reasons;
        if (isNews)
            changed();
    }

    /// <summary>Holds the group back until <see cref="LoneStart"/> does. The end of this obstacle clears the group's failure.</summary>
    public VipObstacle? ObstacleTo(Group group)
    {
        var reasons = _reasons;
        if (reasons.Count == 0)
            return null;
        foreach (var vip in group.Resources.OfType<IpResource>())
        {
            if (reasons.TryGetValue(IPAddress.Parse(vip.Address), out var reason))
                return new(vip.Name, ConditionState.Failing, reason);
        }

        return null;
    }

    private bool HasLostItsAddresses(ClusterTopology? topology)
    {
        var addresses = topology?.Nodes.FirstOrDefault(one => one.Name == node)?.Addresses ?? [];
        var declared = Claimants.Parse(addresses.Select(one => one.Address)).ToHashSet();
        try
        {
            return declared.Count > 0 && !declared.Overlaps(kernel.Addresses.List().Select(one => one.Address));
        }
        catch (KernelException)
        {
            return false; // a VIP is not given up on a guess
        }
    }
}
