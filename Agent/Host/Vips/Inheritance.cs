using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// What a predecessor left running, from the moment at which the agent joins until each group has started or stopped. The node has no
/// lease yet, so the VIP filter would cut the clients off: such a VIP stays outside the filter, and enters it already open. The
/// heartbeats name its group all the while, so no other node starts it. Filled before the loop starts, then used by the loop alone.
/// </summary>
public sealed class Inheritance(IVipFilter filter, IKernel kernel, AddressKeeper keeper) : IVipFilter
{
    private readonly Dictionary<string, IReadOnlyList<InterfaceAddress>> _groups = new(StringComparer.Ordinal);
    private readonly Dictionary<string, NotifyEvent> _notified = new(StringComparer.Ordinal);
    private readonly HashSet<IPAddress> _unfiltered = [];
    private IReadOnlyDictionary<IPAddress, string?> _vips = new Dictionary<IPAddress, string?>();
    private IReadOnlyList<PhysicalAddress> _directors = [];

    public bool Supported => filter.Supported;

    public bool IsComplete => filter.IsComplete && !IsPending;

    public TimeSpan ShortestLease => filter.ShortestLease;

    /// <summary>Some of the predecessor's addresses are still waiting for an order. Readable from any thread.</summary>
    public bool IsPending => _groups.Count > 0;

    public void Add(string group, IReadOnlyList<InterfaceAddress> addresses)
    {
        if (addresses is not [])
            _groups[group] = addresses;
        _unfiltered.UnionWith(addresses.Select(a => a.Address));
    }

    /// <summary>The predecessor has run the hooks for this role already. They often restart services.</summary>
    public void Notified(string group, NotifyEvent role) => _notified[group] = role;

    public bool IsNews(NotifyGroup notify)
    {
        return !_notified.Remove(notify.Group, out var role) || role != notify.Transition;
    }

    /// <summary>Without the groups whose addresses must stay.</summary>
    public ClusterTopology Others(ClusterTopology topology)
    {
        return _groups.Count == 0 ? topology : topology with { Groups = [.. topology.Groups.Where(g => !_groups.ContainsKey(g.Name))] };
    }

    /// <summary>
    /// Before the core hears that a start or stop has ended: removes the inherited addresses that the agent does not hold.
    /// </summary>
    public NodeInput Settle(NodeInput input)
    {
        if (_groups.Count == 0 || input is not GroupResult result || !_groups.TryGetValue(result.Group, out var inherited))
            return input;
        var held = keeper.Held.Select(a => (a.Interface, a.Address, a.PrefixLength)).ToHashSet();
        var removals = kernel.Addresses.RemoveAll([.. inherited.Where(a => !held.Contains((a.Interface, a.Address, a.PrefixLength)))]);
        _unfiltered.ExceptWith(inherited.Select(a => a.Address));
        if (Supported)
            Apply();
        if (removals.Select(r => r.Refusal).FirstOrDefault(r => r is not null) is { } refusal)
            return result.State == GroupState.Started ? result : result with { State = GroupState.Blocked, Error = refusal.Said };
        _groups.Remove(result.Group);
        return input;
    }

    public void Adopt(IPAddress address, Instant leaseEnd) => filter.Adopt(address, leaseEnd);

    public Sentence? Install(IReadOnlyDictionary<IPAddress, string?> vips, IReadOnlyList<PhysicalAddress> directors)
    {
        (_vips, _directors) = (vips, directors);
        return Apply();
    }

    public Sentence? Remove()
    {
        _vips = new Dictionary<IPAddress, string?>();
        return filter.Remove();
    }

    public void KeepAwake(bool isAdding) => filter.KeepAwake(isAdding);

    public void Stage(IReadOnlyList<IPAddress> addresses) => filter.Stage(addresses);

    public bool Open(IReadOnlyList<IPAddress> addresses, Instant leaseEnd, out Sentence? refusal)
    {
        if (_unfiltered.Count == 0)
            return filter.Open(addresses, leaseEnd, out refusal);
        refusal = null;
        if (addresses.Count == 0)
            return false; // a rehearsal, and there may be no filter yet
        foreach (var address in addresses.Where(_unfiltered.Remove))
            filter.Adopt(address, leaseEnd);
        return (refusal = Apply()) is null && filter.Open(addresses, leaseEnd, out refusal);
    }

    public bool Renew(Instant leaseEnd, out Sentence? refusal) => filter.Renew(leaseEnd, out refusal);

    public void Close(IReadOnlyList<IPAddress> addresses) => filter.Close(addresses);

    public Sentence? Repair() => filter.Repair();

    private Sentence? Apply()
    {
        var filtered = _unfiltered.Count == 0 ? _vips
            : new Dictionary<IPAddress, string?>(_vips.Where(vip => !_unfiltered.Contains(vip.Key)));
        return filtered.Count == 0 ? filter.Remove() : filter.Install(filtered, _directors);
    }
}
