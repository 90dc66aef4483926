using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Keeps a macvlan device for each virtual MAC that this node may hold. It is up on every candidate, so a takeover only adds the address.
/// Any frame from it draws the switch's entry to this node, so it must send nothing but what the VIP filter guards. Safe from any thread.
/// </summary>
/// <param name="changed">The conditions have changed. Must not block.</param>
internal sealed class VirtualMacs(string node, IKernel kernel, AddressKeeper keeper, Action changed) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PendingInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>No ARP replies for the node's other addresses, no multicast reports, and replies may leave by the parent.</summary>
    private static readonly (string Family, string Name, string Value)[] Settings =
    [
        ("ipv4", "arp_ignore", "1"), ("ipv4", "arp_announce", "2"), ("ipv4", "rp_filter", "2"), ("ipv6", "disable_ipv6", "1"),
    ];

    private readonly Lock _lock = new();
    private readonly HashSet<int> _own = [];
    private volatile Dictionary<string, (ConditionState State, Sentence Detail)> _troubles = new(StringComparer.Ordinal);
    private List<IpResource> _wanted = [];

    /// <summary>The devices of the groups whose edits wait. No start waits for those.</summary>
    private HashSet<string?> _deferred = [with(StringComparer.Ordinal)];
    private Worker? _worker;
    private Instant _lookAt;

    /// <summary>One VIP for each device.</summary>
    public static List<IpResource> Of(ClusterTopology topology, string node) =>
    [
        .. topology.Groups.Where(group => Planner.IsCandidate(topology, group, node)).SelectMany(g => g.Resources.OfType<IpResource>())
            .Where(vip => vip.VirtualMac is not null).DistinctBy(vip => vip.Device, StringComparer.Ordinal),
    ];

    /// <summary>The link is the device that the VIP asks for, whether an agent or keepalived created it.</summary>
    public static bool Matches(Link link, IpResource vip, IReadOnlyList<Link> links) => link.Name == vip.Device
        && link.HardwareAddress.Equals(PhysicalAddress.Parse(vip.VirtualMac!.Address))
        && links.Any(parent => parent.Index == link.Lower && parent.Name == vip.Interface);

    public static Sentence IsTaken(string? device) => $"the device {device} exists with another MAC address or parent";

    /// <summary>Call it before the conditions and the loop get the topology, because they expect the devices.</summary>
    public void Follow(ClusterTopology topology)
    {
        lock (_lock)
        {
            _wanted = Of(topology, node);
            var isInMaintenance = topology.Nodes.Any(declared => declared.Name == node && declared.Maintenance);
            _deferred = [with(StringComparer.Ordinal), .. topology.Groups.Where(group => isInMaintenance || group.Unmanaged == true)
                .SelectMany(group => group.Resources.OfType<IpResource>()).Select(vip => vip.Device)];
            Look(_lookAt);
        }
    }

    public IEnumerable<ConditionReport> Conditions(IReadOnlyList<Group> groups)
    {
        var troubles = _troubles;
        return troubles.Count == 0 ? [] :
            from declared in groups
            from vip in declared.Resources.OfType<IpResource>().Where(vip => troubles.ContainsKey(vip.VirtualMac?.Device ?? "")).Take(1)
            let trouble = troubles[vip.Device!]
            select new ConditionReport
            {
                Group = declared.Name,
                Name = vip.Device!,
                Kind = ConditionReport.HostKind,
                State = trouble.State,
                RulesOut = trouble.State == ConditionState.Failing,
                Detail = Sentence.Text(trouble.Detail),
            };
    }

    public void Dispose() => _worker?.Dispose();

    private void Look(Instant due)
    {
        lock (_lock)
        {
            if (due != _lookAt || _wanted.Count + _own.Count + _troubles.Count == 0)
                return;
            var (before, after) = (_troubles, _troubles = Keep());
            if (!before.SequenceEqual(after))
                changed();
            var at = _lookAt = LeaseClock.Now + (after.Values.Any(t => t.State == ConditionState.Pending) ? PendingInterval : Interval);
            (_worker ??= new Worker("virtual MACs")).PostAt(at, () => Look(at));
        }
    }

    private Dictionary<string, (ConditionState State, Sentence Detail)> Keep()
    {
        try
        {
            var links = kernel.Links.List().ToList();
            var used = keeper.Held.Select(address => address.Interface).ToHashSet(StringComparer.Ordinal);
            _own.IntersectWith(links.Select(link => link.Index));
            foreach (var old in links.FindAll(link => _own.Contains(link.Index) && !used.Contains(link.Name)
                && !_wanted.Exists(vip => Matches(link, vip, links))))
            {
                kernel.Links.Remove(old.Name);
                links.Remove(old);
            }

            return _wanted.Select(vip => (vip.Device, Trouble: Keep(vip, links))).Where(one => one.Trouble is not null)
                .ToDictionary(one => one.Device!, one => one.Trouble!.Value, StringComparer.Ordinal);
        }
        catch (KernelException)
        {
            return _troubles; // the next look tries again
        }
    }

    private (ConditionState, Sentence)? Keep(IpResource vip, List<Link> links)
    {
        var (name, address) = (vip.VirtualMac!.Device, PhysicalAddress.Parse(vip.VirtualMac.Address));
        if (links.Find(other => other.Name == vip.Interface) is not { } parent)
            return (ConditionState.Failing, AddressPlace.TroubleOf(vip.Interface!, LinkState.Missing)!);
        // After an edit, the agent's previous device goes once its VIPs have stopped.
        if (links.Find(other => (other.Name == name || (other.Lower == parent.Index && other.HardwareAddress.Equals(address)))
            && !Matches(other, vip, links) && (other.Name == name || _own.Contains(other.Index))) is { } rival)
        {
            return !_own.Contains(rival.Index) ? (ConditionState.Failing, IsTaken(rival.Name))
                : _deferred.Contains(name) ? null : (ConditionState.Pending, IsTaken(rival.Name));
        }

        try
        {
            var link = links.Find(other => other.Name == name);
            if (link is null)
                kernel.Links.AddMacvlan(name, parent, address);
            _own.Add((link ?? kernel.Links.List().FirstOrDefault(other => other.Name == name))?.Index ?? 0);
            foreach (var (family, setting, value) in Settings)
            {
                if ($"net/{family}/conf/{name}/{setting}" is var path && kernel.Settings.Read(path) is { } now && now != value)
                    kernel.Settings.Write(path, value);
            }

            if (link is not { Up: true })
                kernel.Links.SetUp(name);
            return null;
        }
        catch (KernelException e)
        {
            return (ConditionState.Failing, e.Said);
        }
    }
}
