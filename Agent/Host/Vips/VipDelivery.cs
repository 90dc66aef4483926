using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Vips.Bgp;
using ClusterPortal.Agent.Host.Vips.Cloud;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>Composes the ways besides gratuitous ARP by which a VIP's traffic comes to this node: BGP, clouds and virtual MACs.</summary>
internal sealed class VipDelivery : IDisposable
{
    private readonly AnycastVips _anycast;
    private readonly RoutingWatch _routing;
    private readonly CloudTraffic _cloud;
    private readonly VirtualMacs _macs;
    private readonly PinnedFlows? _pinned;
    private readonly DeliveryYield _yield = new();
    private readonly Lock _yieldLock = new();
    private List<(string Group, string Settings)> _settings = [];

    public VipDelivery(StatePart state, AddressKeeper keeper)
    {
        var (node, kernel, events, board) = (state.Node, state.Host.Kernel, state.Events, state.Board);
        _anycast = new AnycastVips(kernel, events, board.Changed, state.Log<AnycastVips>());
        _routing = new RoutingWatch(node, kernel, keeper, _anycast, events, state.Conditions.RaiseSoon);
        _cloud = new CloudTraffic(node, kernel.Gate, state.Lease, events, board.Changed);
        _macs = new VirtualMacs(node, kernel, keeper, state.Conditions.RaiseSoon);
        _pinned = state.Host.ResetsClients ? new PinnedFlows(kernel, state.Log<PinnedFlows>()) : null;
        board.Published += _ => _anycast.Renew();
    }

    /// <summary>Call it before the conditions and the loop get the topology.</summary>
    public void Follow(ClusterTopology topology)
    {
        _pinned?.Follow(topology);
        _anycast.Follow(topology);
        _routing.Follow(topology);
        _cloud.Follow(topology);
        _macs.Follow(topology);
        var before = _settings;
        _settings = [.. topology.Groups.Select(group => (group.Name, DeliveryYield.SettingsOf(group)))];
        foreach (var (group, _) in before.Except(_settings))
            Forget(group);
    }

    /// <inheritdoc cref="DeliveryYield.Forget"/>
    public void Forget(string group)
    {
        lock (_yieldLock)
            _yield.Forget(group);
    }

    public void Serve(ServedVips served)
    {
        _pinned?.Serve(served);
        _anycast.Serve(served);
        _cloud.Serve(served);
    }

    /// <summary>An answer to an ARP probe would show that another host has the VIP.</summary>
    public bool CanBeProbed(InterfaceAddress vip) => !RouteClaims.IsRouted(vip) && !_cloud.Delivers(vip.Address);

    public IEnumerable<ConditionReport> Conditions(IReadOnlyList<Group> groups)
    {
        var facts = groups.Where(group => !group.OnEveryMember).SelectMany(group => _routing.FactsOf(group).Concat(_cloud.FactsOf(group)));
        lock (_yieldLock)
            return [.. _routing.Conditions(groups), .. _macs.Conditions(groups), .. _yield.Look(facts, LeaseClock.Now)];
    }

    public NodeReport AddTo(NodeReport report) => report with
    {
        Addresses = _anycast.Reports is [_, ..] anycast ? [.. report.Addresses, .. anycast] : report.Addresses,
        Routing = _routing.Report,
        Cloud = _cloud.Reports is [_, ..] cloud ? cloud : null,
        Warnings = [.. report.Warnings, .. _routing.Warnings],
    };

    public void Dispose()
    {
        _pinned?.Dispose();
        _anycast.Dispose();
        _routing.Dispose();
        _cloud.Dispose();
        _macs.Dispose();
    }
}
