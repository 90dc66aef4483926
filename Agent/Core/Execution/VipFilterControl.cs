using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// The VIP filter for the addresses this node may hold: installed closed, opened by a start, renewed with the lease, closed first
/// of all at a stop. Where the kernel has none the addresses' lifetimes serve. Used by the loop's thread alone, except for
/// <see cref="Repair"/>.
/// </summary>
public sealed class VipFilterControl(IVipFilter filter, ILease lease, IEventSink events)
{
    /// <summary>Between two repairs: bounds the work of a fight with a program that keeps removing the filter.</summary>
    public static readonly TimeSpan RepairPause = TimeSpan.FromMilliseconds(10);

    /// <summary>A program that keeps removing the filter cannot flood the event log.</summary>
    private const int MostRepairEventsAMinute = 20;

    private const string Stopped = "stopped";

    private readonly Dictionary<IPAddress, string?> _held = [];
    private readonly HashSet<IPAddress> _open = [];

    /// <summary>Where each VIP was last set. The filter's own guess, by the host's networks, misses on-link routes and DHCP.</summary>
    private readonly Dictionary<IPAddress, string> _placed = [];

    /// <summary>Filtered although the revision no longer names them: they may still be set.</summary>
    private readonly HashSet<IPAddress> _retired = [];
    private readonly List<IPAddress> _closing = [];
    private IReadOnlyList<PhysicalAddress> _passFrom = [];
    private volatile Sentence? _trouble;
    private bool _removed;
    private bool _collecting;
    private Instant _minuteEnds = Instant.Past;
    private int _repairs;
    private int _additions;

    public bool Supported { get; } = filter.Supported;

    /// <inheritdoc cref="IVipFilter.IsComplete"/>
    public bool IsComplete => filter.IsComplete && Trouble is null;

    /// <summary>The last change was refused: starts fail until it succeeds. Readable from any thread.</summary>
    public Sentence? Trouble => _trouble;

    /// <summary>The VIPs with one owner that a node may hold: none on a witness, and where there are directors, only there.</summary>
    public static IReadOnlyList<IpResource> VipsOf(ClusterTopology topology, string node)
    {
        return !topology.MayDirect(node) || IsWitness(topology, node) ? []
            : [.. topology.Groups.SelectMany(g => g.Resources.OfType<IpResource>()).Where(vip => !vip.OnEveryMember)];
    }

    public bool IsOpen(IPAddress address) => _open.Contains(address);

    /// <summary>In place, closed, for all that this node may hold. Called before anything else, and at each revision.</summary>
    /// <param name="own">VIPs that are addresses of the host itself. The filter would cut the host off.</param>
    public void Install(ClusterTopology topology, string node, IReadOnlySet<IPAddress>? own = null)
    {
        // A witness often shares its host with another cluster's agent, and a filter that it finds is that agent's.
        _removed |= _held.Count == 0 && IsWitness(topology, node);
        _retired.UnionWith(_held.Keys);
        foreach (var resource in VipsOf(topology, node))
        {
            if (!IPAddress.TryParse(resource.Address, out var address) || own?.Contains(address) == true)
                continue;
            _held[address] = resource.Device;
            _retired.Remove(address);
        }

        Apply();
    }

    /// <summary>Stops filtering VIPs that have left both the revision and the host; retries what the kernel refused.</summary>
    public void Tidy(IReadOnlySet<IPAddress> stillSet)
    {
        // An addition that waits for the kernel may yet set any of them, and that address would then answer without a lease.
        var retired = _additions > 0 ? [] : _retired;
        var gone = retired.Where(address => !_open.Contains(address) && !stillSet.Contains(address)).ToList();
        foreach (var address in gone)
        {
            _retired.Remove(address);
            _held.Remove(address);
            _placed.Remove(address);
        }

        if (gone.Count > 0 || Trouble is not null)
            Apply();
    }

    /// <summary>The other directors' hardware addresses: a director that is also a real server takes their packets for the address.</summary>
    public void PassFrom(IReadOnlyList<PhysicalAddress> hardware)
    {
        _passFrom = hardware;
        Apply();
    }

    /// <summary>Null, or why none of the addresses may be set: the filter must be in place before the address.</summary>
    public Sentence? Prepare(IReadOnlyList<InterfaceAddress> addresses)
    {
        var moved = false;
        foreach (var address in addresses)
        {
            moved |= InterfaceOf(address.Address) != address.Interface;
            _placed[address.Address] = address.Interface;
        }

        return Cover(addresses.Select(address => address.Address), moved);
    }

    /// <summary>Before <see cref="Prepare"/>. Both layers then work until each such call has had its <see cref="EndAdding"/>.</summary>
    public void BeginAdding()
    {
        _additions++;
        filter.KeepAwake(isAdding: true);
    }

    public void EndAdding()
    {
        _additions--;
        filter.KeepAwake(isAdding: _additions > 0);
    }

    /// <inheritdoc cref="IVipFilter.Stage"/>
    public void Stage(IReadOnlyList<IPAddress> addresses) => filter.Stage(addresses);

    /// <summary>It is open, by another process of this agent. Called before <see cref="Install"/>.</summary>
    public void Adopt(IPAddress address, string network)
    {
        _open.Add(address);
        _placed[address] = network;
        _held.TryAdd(address, null);
        filter.Adopt(address, lease.End);
    }

    /// <summary>Opens all or none until the lease's end, in one request to the kernel; null, or why not.</summary>
    public Sentence? OpenFor(IReadOnlyList<IPAddress> addresses)
    {
        var left = lease.End - lease.Now;
        if (left < filter.ShortestLease)
            return $"the lease expired before the address was ready";
        var refusal = Cover(addresses);
        if (refusal is not null || (Supported && !filter.Open(addresses, lease.End, out refusal)) || lease.Now >= lease.End)
        {
            Close(addresses, "expired");
            return refusal ?? $"the lease expired while the VIP filter was being opened";
        }

        _open.UnionWith(addresses);
        var leaseMs = left.TotalMilliseconds.ToString("0.0", CultureInfo.InvariantCulture);
        AddressEvents.Emit(events, EventKind.GateOpened, EventSeverity.Info, addresses, ("leaseMs", leaseMs));
        return null;
    }

    /// <summary>False: the lease had ended, or the kernel refuses the filter, and all is closed.</summary>
    public bool Renew(Instant end)
    {
        lease.End = end;
        if (!Supported || _open.Count == 0 || filter.Renew(end, out var refusal))
            return true;
        _trouble = refusal ?? _trouble;
        Close([.. _open], "expired");
        return false;
    }

    public void Close(IReadOnlyList<IPAddress> addresses, string reason)
    {
        if (_collecting && reason == Stopped)
        {
            _closing.AddRange(addresses);
            return;
        }

        if (Supported)
            filter.Close(addresses);
        AddressEvents.Emit(events, EventKind.GateClosed, EventSeverity.Info, addresses.Where(_open.Remove).ToList(), ("reason", reason));
    }

    /// <summary>Until <see cref="CloseCollected"/>, which follows in the same step, the VIPs of groups that stop are only noted.</summary>
    public void CollectStops() => _collecting = true;

    /// <summary>One request to the kernel, however many groups have stopped.</summary>
    public void CloseCollected()
    {
        _collecting = false;
        if (_closing.Count == 0)
            return;
        Close([.. _closing], Stopped);
        _closing.Clear();
    }

    /// <summary>At the start, while nothing is open: opens no VIP, so that the first takeover finds the code compiled.</summary>
    public void Rehearse()
    {
        var end = lease.Now + TimeSpan.FromSeconds(1);
        if (Supported && _held.Count > 0 && filter.Open([], end, out _))
            filter.Renew(end, out _);
    }

    /// <summary>
    /// Restores the filter after the kernel has reported a change, such as a firewall reload. Open VIPs stay open, so nothing stops or
    /// moves. For one thread, which need not be the loop's.
    /// </summary>
    public void Repair()
    {
        if (filter.Repair() is not { } reason)
            return;
        if (lease.Now >= _minuteEnds)
            (_minuteEnds, _repairs) = (lease.Now + TimeSpan.FromMinutes(1), 0);
        if (++_repairs <= MostRepairEventsAMinute)
            events.Emit(EventKind.GateRestored, EventSeverity.Warning, ("reason", Sentence.Text(reason)));
    }

    /// <summary>After a clean stop, when no VIP is set any more: nothing stays behind that would block another program's.</summary>
    public void Remove()
    {
        _held.Clear();
        _retired.Clear();
        Apply();
    }

    private static bool IsWitness(ClusterTopology topology, string node) =>
        topology.Quorum is { Policy: QuorumPolicy.Witness } quorum && quorum.Witness == node;

    private string? InterfaceOf(IPAddress address) => _held.GetValueOrDefault(address) ?? _placed.GetValueOrDefault(address);

    private Sentence? Cover(IEnumerable<IPAddress> addresses, bool moved = false)
    {
        var unknown = addresses.Where(address => _held.TryAdd(address, null)).ToList();
        _retired.UnionWith(unknown);
        if (moved || unknown.Count > 0 || Trouble is not null)
            Apply();
        return Trouble;
    }

    private void Apply()
    {
        if (!Supported || (_removed && _held.Count == 0))
            return;
        _trouble = _held.Count == 0 ? filter.Remove() : filter.Install(_held.Keys.ToDictionary(vip => vip, InterfaceOf), _passFrom);
        _removed = _held.Count == 0 && Trouble is null;
    }
}
