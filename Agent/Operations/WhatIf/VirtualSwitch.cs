using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>The one switch of a virtual cluster. It tells each core what a real host would about its carrier.</summary>
/// <param name="tellConditions">Gives all nodes these conditions of their links, beside their other ones.</param>
internal sealed class VirtualSwitch(VirtualCluster cluster, ClusterTopology topology, Action<IReadOnlyList<ConditionReport>> tellConditions)
{
    private const string Link = "LAN";

    private readonly List<(VirtualNode Node, NodeInput Input)> _onReturn = [];
    private bool _isDown;

    private Instant Now => new(cluster.Time.Now);

    /// <summary>Plays until the links are back.</summary>
    public void Reboot(TimeSpan length)
    {
        var needs = new HostNeeds(vips => [.. vips.Select(PlaceOf)], () => null);
        LookAtHosts(); // only a link that was seen up can be lost
        SetCarriers(isDown: true);
        LookAtHosts();
        foreach (var group in topology.Groups)
            LoseCarrier(group);
        cluster.Run(length);

        LookAtHosts(); // a link settles from when it was last seen down
        SetCarriers(isDown: false);
        _onReturn.ForEach(due => due.Node.Take(due.Input));
        LookAtHosts();
        cluster.Time.After(HostNeeds.Steady, LookAtHosts);

        void LookAtHosts() => tellConditions(needs.Look(topology.Groups, Now));
    }

    private void SetCarriers(bool isDown)
    {
        _isDown = isDown;
        cluster.SetSwitch(isDown);
        foreach (var node in cluster.Nodes)
            node.Take(new LinksChanged([new HostLink(Link, Carrier: !isDown, Heartbeats: true, Clients: true)]));
    }

    /// <summary>As <see cref="GroupRunner.CarrierLost"/>.</summary>
    private void LoseCarrier(Group group)
    {
        if (group.Resources.OfType<IpResource>().FirstOrDefault(vip => PlaceOf(vip).LacksCarrier) is not { } tracking)
            return;
        var failure = new GroupFailure(group.Name, tracking.Name, AddressRunner.NoCarrier(Link));
        var stopsServices = GroupServices.StoppingWith(group.Name, topology).Any();
        foreach (var owner in cluster.Nodes.Where(node => node.Answers(group.Name)))
        {
            owner.Take(stopsServices ? new CarrierLost(Link, failure) : failure);
            _onReturn.Add((owner, stopsServices ? new CarrierReturned(Link) : new CleanupRequested(group.Name, KeepsYield: true)));
        }
    }

    private AddressPlace PlaceOf(IpResource vip)
    {
        var hasCable = vip is { Routed: not true, Interface: not "lo" };
        return new(vip, new InterfaceAddress(Link, IPAddress.None, 0), _isDown && hasCable ? LinkState.NoCarrier : LinkState.Up, null);
    }
}
