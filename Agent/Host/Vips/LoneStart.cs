using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// A peer's silence says little to a node that has not heard it since its own start, or since it lost all its paths. Such a node keeps
/// probing the VIPs, and holds back those for which another host answers. See "Pairs" in docs/dev/protocol.md. Safe from any thread.
/// </summary>
/// <param name="changed">A result of <see cref="ObstacleTo"/> has changed. Must not block.</param>
internal sealed class LoneStart(string node, IKernel kernel, AddressKeeper keeper, AcceptedVips accepted, Action changed) : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan PausePerVip = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan PingWait = TimeSpan.FromMilliseconds(200);

    /// <summary>While every group is held back. A switch with dynamic ARP inspection disables a port above 15 packets a second.</summary>
    private static readonly TimeSpan HeldPause = TimeSpan.FromMilliseconds(800);

    /// <summary>With a host that is no node, while the VIP answers no ping. It may be a proxy for this address alone.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Claimants _claimants = new(node, kernel);
    private readonly Dictionary<PhysicalAddress, Instant> _believedUntil = [];
    private Worker? _worker;
    private volatile ClusterTopology? _overdueIn;
    private volatile bool _doubts = true;
    private bool _looking;
    private ClusterTopology? _probedIn;
    private int _turn;

    /// <summary>Null for a VIP whose first probe is under way. Replaced, never changed.</summary>
    private volatile Dictionary<IPAddress, Claimant?> _held = [];

    public required Func<IPAddress, TimeSpan, TimeSpan?> Ping { get; init; }

    public required Func<IReadOnlyList<string>> PathWarnings { get; init; }

    public IEnumerable<(IPAddress Vip, Claimant By)> Claims => _held.Where(vip => vip.Value is not null).Select(v => (v.Key, v.Value!));

    /// <summary>Does not wait.</summary>
    public void Hear(NodeReport report, ClusterTopology topology)
    {
        lock (_lock)
        {
            _overdueIn = PeerContact.IsOverdue(report, topology) ? topology : null;
            if (_overdueIn is null)
            {
                _doubts = false;
                if (_held.Count > 0)
                    Hold([]);
            }
            else if (!_looking)
            {
                _looking = true;
                (_worker ??= new("lone start")).Post(Look);
            }
        }
    }

    /// <summary>Pending and not failing, because the node is fit: it runs no fault hook, and starts as soon as the wait ends.</summary>
    public VipObstacle? ObstacleTo(Group group)
    {
        var held = _held;
        foreach (var vip in held.Count == 0 ? [] : group.Resources.OfType<IpResource>())
        {
            if (AddressOf(vip) is var address && held.TryGetValue(address, out var claimant) && Blocks(address, claimant))
                return new(vip.Name, ConditionState.Pending, Why(address, claimant));
        }

        return null;
    }

    public void Dispose() => _worker?.Dispose();

    private static IPAddress AddressOf(IpResource vip) => IPAddress.Parse(vip.Address);

    /// <summary>A stranger's claim to a new VIP is left to <see cref="NewVips"/>, which lets the rest of the group start.</summary>
    private bool Blocks(IPAddress vip, Claimant? claimant) => claimant?.Node is not null || accepted.Contains(vip);

    private Sentence Why(IPAddress vip, Claimant? claimant) =>
        claimant is null ? (Sentence)$"no heartbeat path is usable, so the node first probes {vip}"
        : claimant.Node is null ? NewVips.IsInUse(vip, AddressProbe.Describe([claimant.Hardware]))
        : claimant.Node == node ? (Sentence)$"another host has the address of {node} and answers for {vip}, so this one may be its clone"
        : $"{claimant.Node} still answers for {vip}";

    private void Look()
    {
        var next = Instant.Never;
        try
        {
            if (_overdueIn is { } topology)
                next = Probe(topology);
        }
        catch (KernelException)
        {
            Hold([]); // nothing shows that an address is in use
        }

        lock (_lock)
        {
            _looking = next != Instant.Never;
            if (_looking)
                _worker!.PostAt(next, Look);
            else
                _believedUntil.Clear();
        }
    }

    /// <summary>One answer holds a group back. To start, a group needs silence on all its VIPs.</summary>
    /// <returns>When to probe again.</returns>
    private Instant Probe(ClusterTopology topology)
    {
        var vips = Unstarted(topology);
        if (!_doubts)
        {
            if (vips.Count == 0 || HasUsablePath(topology))
                return Instant.Never;
            _doubts = true;
            _probedIn = null;
            Hold(vips.ToDictionary(AddressOf, _ => (Claimant?)null));
        }

        var places = ServiceAddresses.OnWires(vips, kernel).ToLookup(place => place.Address);
        var groups = topology.Groups
            .Select(group => group.Resources.OfType<IpResource>().SelectMany(vip => places[AddressOf(vip)]).ToList()).ToList();
        var claims = ReferenceEquals(topology, _probedIn) ? Confirm(places, topology) : Ask(groups.SelectMany(g => g.Take(1)), topology);
        var held = claims.Where(claim => Blocks(claim.Key, claim.Value)).ToDictionary();
        var open = groups.SelectMany(group => LeftToAsk(group, held)).ToList();
        Hold(held.UnionBy(Ask(open, topology), claim => claim.Key).ToDictionary(claim => claim.Key, claim => (Claimant?)claim.Value));
        _probedIn = topology;
        if (places.Count == 0)
            return Instant.Never;
        return LeaseClock.Now + (open.Count == 0 ? HeldPause : Pause + (PausePerVip * open.Count));
    }

    /// <summary>A group that is held back leaves only its new VIPs, whose warnings depend on who answers.</summary>
    private List<InterfaceAddress> LeftToAsk(List<InterfaceAddress> group, Dictionary<IPAddress, Claimant> held) =>
        group.Exists(vip => held.ContainsKey(vip.Address))
            ? group.FindAll(vip => !held.ContainsKey(vip.Address) && !accepted.Contains(vip.Address))
            : group;

    /// <summary>The claims take turns to stand for all. If that one has ended, none is left, so every VIP is probed again.</summary>
    private Dictionary<IPAddress, Claimant> Confirm(ILookup<IPAddress, InterfaceAddress> places, ClusterTopology topology)
    {
        var claims = Claims.Where(claim => places.Contains(claim.Vip) && Blocks(claim.Vip, claim.By)).ToList();
        if (claims.Count == 0)
            return [];
        _turn = (_turn + 1) % claims.Count;
        var claimant = claims[_turn].By;
        var place = places[claims[_turn].Vip].First();
        var answers = _claimants.Ask(place.Interface, [place.Address])[place.Address];
        return answers.Contains(claimant.Hardware) && Serves(claimant, place, topology) ? claims.ToDictionary() : [];
    }

    private Dictionary<IPAddress, Claimant> Ask(IEnumerable<InterfaceAddress> places, ClusterTopology topology)
    {
        var links = places.Distinct().GroupBy(place => place.Interface, StringComparer.Ordinal).Take(AddressProbe.MostInterfaces)
            .Select(link => (Places: link, Answers: Threads.Call(
                "address probe", () => _claimants.Ask(link.Key, [.. link.Select(a => a.Address)])))).ToList();
        var claims = from link in links
                     from place in link.Places
                     where link.Answers.Result.Contains(place.Address)
                     group place by _claimants.Among([.. link.Answers.Result[place.Address]], place, topology);
        return claims.Where(same => Serves(same.Key, same.First(), topology))
            .SelectMany(same => same, (same, place) => (place.Address, same.Key)).ToDictionary();
    }

    /// <summary>The VIPs that only one host may answer for, and that this node could start. A cloud answers for every address.</summary>
    private List<IpResource> Unstarted(ClusterTopology topology)
    {
        var served = keeper.Held.Where(keeper.Serves).Select(place => place.Address).ToHashSet();
        return [.. topology.Groups.Where(group => !group.Disabled && !group.OnEveryMember && Planner.IsCandidate(topology, group, node))
            .SelectMany(group => group.Resources.OfType<IpResource>().Where(vip => vip.Exclusive && !group.IsInCloud(vip)))
            .ExceptBy(served, AddressOf)];
    }

    /// <summary>A socket notices late that its address is gone, and one of IPv6 never does.</summary>
    private bool HasUsablePath(ClusterTopology topology)
    {
        var (own, warnings) = (kernel.Addresses.List().Select(a => a.Address).ToHashSet(), PathWarnings());
        var declared = topology.Nodes.Where(one => one.Name == node).SelectMany(one => one.Addresses)
            .ToLookup(a => a.Path, a => a.Address, StringComparer.Ordinal);
        return topology.Paths.Any(path => path.Interface != LocalInterfaces.None
            && !WarningDescriptors.Names(warnings, NodeWarning.PathUnusable, path.Name)
            && (path.Kind != PathKind.Unicast || own.Overlaps(Claimants.Parse(declared[path.Name]))));
    }

    private bool Serves(Claimant claimant, InterfaceAddress vip, ClusterTopology topology)
    {
        if (Unstarted(topology).Exists(one => one.VirtualMac is { } mac && PhysicalAddress.Parse(mac.Address).Equals(claimant.Hardware)))
            return true;
        if (claimant.Kind is ClaimantKind.Node or ClaimantKind.Bystander)
            return claimant.Kind == ClaimantKind.Node;
        // A director that is also a real server would answer its own ping.
        if (!_believedUntil.ContainsKey(claimant.Hardware)
            || (!kernel.Addresses.List().Any(own => own.Address.Equals(vip.Address)) && Ping(vip.Address, PingWait) is not null))
            _believedUntil[claimant.Hardware] = LeaseClock.Now + Patience;
        return LeaseClock.Now < _believedUntil[claimant.Hardware];
    }

    private void Hold(Dictionary<IPAddress, Claimant?> vips)
    {
        lock (_lock)
        {
            var before = _held;
            _held = _doubts ? vips : []; // the peer may have been heard during the probe
            if (!before.SequenceEqual(_held))
                changed();
        }
    }
}
