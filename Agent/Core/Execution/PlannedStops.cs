using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// Holds back the orders that give VIPs up on purpose, until a demotion and <see cref="ISocketResets"/> have used the open VIP filter.
/// To the core that is only a slow stop: no other node starts before its result, and the lease still closes the filter. For the loop's
/// thread.
/// </summary>
public sealed class PlannedStops(
    string node, GroupRunner runner, ISocketResets resets, VipFilterControl filter, ILease lease, Action<Action> onLoop)
{
    private static readonly TimeSpan LongestHold = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, IReadOnlyList<IpResource>> _served = new(StringComparer.Ordinal);
    private readonly OrderedDictionary<string, (Effect Order, List<IPAddress> Vips)> _held = new(StringComparer.Ordinal);
    private readonly OrderedDictionary<string, Effect> _demoting = new(StringComparer.Ordinal);
    private List<string>? _resetting;

    public Instant Deadline { get; private set; } = Instant.Never;

    public void Serve(ServedVips served)
    {
        if (served.Vips is [{ OnEveryMember: false }, ..])
            _served[served.Group] = served.Vips;
        else
            _served.Remove(served.Group);
    }

    /// <summary>Its stop has been ordered, and its clients are already being turned away.</summary>
    internal bool IsLeaving(string group) =>
        _demoting.ContainsKey(group) || (_held.TryGetValue(group, out var held) && held.Order is StopGroup);

    /// <summary>A group's orders keep their sequence, so a second one ends the wait of the first.</summary>
    public void Take(string group, Effect order, ClusterTopology topology)
    {
        if (_held.Remove(group, out var earlier))
            CarryOut(earlier.Order);
        if (_demoting.Remove(group, out var stop))
            CarryOut(stop);
        if (order is StopGroup { Reason: "ordered" or "standby" or "agent-stopping" or "operator" or "revision" }
            && runner.TryDemoteFirst(group, topology, () => onLoop(() => Demoted(group, order, topology))))
            _demoting[group] = order;
        else
            HoldForResets(group, order, topology);
    }

    /// <summary>Call it after each step of the core, so that all its orders share one round.</summary>
    public void Begin(ClusterTopology topology)
    {
        while (_demoting.Count > 0 && lease.End <= lease.Now && _demoting.Remove(_demoting.GetAt(0).Key, out var stop))
            CarryOut(stop);
        if (_resetting is null && _held.Count > 0)
            BeginRound(topology);
    }

    /// <summary>Call it at <see cref="Deadline"/>, and after the resets have called back.</summary>
    public void ReleaseIfDue(ClusterTopology topology)
    {
        if (lease.Now < Deadline)
            return;
        filter.CollectStops();
        foreach (var group in _resetting!)
        {
            if (_held.Remove(group, out var held))
                CarryOut(held.Order);
        }

        filter.CloseCollected();
        resets.Finish();
        (_resetting, Deadline) = (null, Instant.Never);
        Begin(topology);
    }

    private void Demoted(string group, Effect order, ClusterTopology topology)
    {
        if (_demoting.GetValueOrDefault(group) != order)
            return;
        _demoting.Remove(group);
        HoldForResets(group, order, topology);
        Begin(topology);
    }

    private void HoldForResets(string group, Effect order, ClusterTopology topology)
    {
        if (resets.IsEnabled && _served.TryGetValue(group, out var vips) && Leaving(order, vips, topology) is [_, ..] leaving)
            _held[group] = (order, leaving);
        else
            CarryOut(order);
    }

    private void CarryOut(Effect order)
    {
        if (order is StopGroup stop)
            runner.Stop(stop);
        else
            runner.Change((ChangeGroup)order);
    }

    private void BeginRound(ClusterTopology topology)
    {
        var round = _resetting = [.. _held.Keys];
        // The core gives no second order when a stopping group loses its lease, so the wait must not outlast the lease.
        Deadline = Instant.Min(lease.Now + LongestHold, Instant.Max(lease.End, lease.Now));
        resets.Begin(_held.Values.SelectMany(held => held.Vips).ToHashSet(), topology,
            () => onLoop(() => Deadline = _resetting == round ? Instant.Past : Deadline));
    }

    /// <summary>Connections outlive a VIP that restarts on this node, unless their service stops. A lost lease allows no delay.</summary>
    private List<IPAddress> Leaving(Effect order, IReadOnlyList<IpResource> vips, ClusterTopology topology) => order switch
    {
        StopGroup { KeepsConnections: true } => [],
        StopGroup { Reason: "ordered" or "standby" or "agent-stopping" } => [.. vips.Select(AddressOf)],
        StopGroup { Reason: "failed" } stop when topology.Groups.Any(group =>
            group.Name == stop.Group && !group.Resources.All(r => r.Has(ResourceTraits.NetworkOnly))) => [.. vips.Select(AddressOf)],
        StopGroup { Reason: "revision" } or ChangeGroup { Change: GroupChange.Resize } =>
            [.. vips.Select(AddressOf).Except(VipFilterControl.VipsOf(topology, node).Select(AddressOf))],
        _ => [],
    };

    private static IPAddress AddressOf(IpResource vip) => IPAddress.Parse(vip.Address);
}
