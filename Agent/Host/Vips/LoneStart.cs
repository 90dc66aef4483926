using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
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
internal sealed class LoneStart(string node, IKernel kernel, AddressKeeper keeper, Action changed) : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan PausePerVip = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan PingWait = TimeSpan.FromMilliseconds(200);

    /// <summary>With a host that is no node, while the VIP answers no ping. It may be a proxy for this address alone.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Claimants _claimants = new(node, kernel);
    private readonly Dictionary<PhysicalAddress, Instant> _believedUntil = [];
    private Worker? _worker;
    private volatile ClusterTopology? _overdueIn;
    private volatile bool _doubts = true;
    private bool _looking;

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
    /// <param name="accepted">A stranger's claim to any other VIP is left to <see cref="NewVips"/>, which lets the rest start.</param>
    public VipObstacle? ObstacleTo(Group group, AcceptedVips accepted)
    {
        var held = _held;
        foreach (var vip in held.Count == 0 ? [] : group.Resources.OfType<IpResource>())
        {
            if (IPAddress.Parse(vip.Address) is var address && held.TryGetValue(address, out var claimant)
                && (claimant?.Node is not null || accepted.Contains(address)))
                return new(vip.Name, ConditionState.Pending, Why(address, claimant));
        }

        return null;
    }

    public void Dispose() => _worker?.Dispose();

    private Sentence Why(IPAddress vip, Claimant? claimant) =>
        claimant is null ? (Sentence)$"no heartbeat path is usable, so the node first probes {vip}"
        : claimant.Node is null ? NewVips.IsInUse(vip, AddressProbe.Describe([claimant.Hardware]))
        : claimant.Node == node ? (Sentence)$"another host has the address of {node} and answers for {vip}, so this one may be its clone"
        : $"{claimant.Node} still answers for {vip}";

    private void Look()
    {
        var probed = 0;
        try
        {
            if (_overdueIn is { } topology)
                probed = Probe(topology);
        }
        catch (KernelException)
        {
            Hold([]); // nothing shows that an address is in use
        }

        lock (_lock)
        {
            _looking = probed > 0;
            if (_looking)
                _worker!.PostAt(LeaseClock.Now + Pause + (PausePerVip * probed), Look);
            else
                _believedUntil.Clear();
        }
    }

    /// <returns>How many VIPs it has probed.</returns>
    private int Probe(ClusterTopology topology)
    {
        var vips = Unstarted(topology);
        if (!_doubts)
        {
            if (vips.Count == 0 || HasUsablePath(topology))
                return 0;
            _doubts = true;
            Hold(vips.ToDictionary(vip => IPAddress.Parse(vip.Address), _ => (Claimant?)null));
        }

        // A probe from a virtual MAC would draw the owner's traffic.
        var places = (vips.Count == 0 ? [] : ServiceAddresses.ResolveAhead(vips.ConvertAll(vip => vip with { VirtualMac = null }), kernel))
            .Where(place => place.State == LinkState.Up).Select(place => place.Address!).Where(place => !RouteClaims.IsRouted(place));
        var links = places.GroupBy(place => place.Interface, StringComparer.Ordinal).Take(AddressProbe.MostInterfaces)
            .Select(link => (Places: link, Answers: Task.Factory.StartNew(() => _claimants.Ask(link.Key, [.. link.Select(a => a.Address)]),
                CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))).ToList();
        var claims = from link in links
                     from place in link.Places
                     where link.Answers.Result.Contains(place.Address)
                     group place by _claimants.Among([.. link.Answers.Result[place.Address]], place, topology);
        var virtualMacs = vips.Where(vip => vip.VirtualMac is not null).Select(vip => PhysicalAddress.Parse(vip.VirtualMac!.Address));
        Hold(claims.Where(same => virtualMacs.Contains(same.Key.Hardware) || Serves(same.Key, same.First()))
            .SelectMany(same => same, (same, place) => (place.Address, (Claimant?)same.Key)).ToDictionary());
        return links.Sum(link => link.Places.Count());
    }

    /// <summary>The VIPs that only one host may answer for, and that this node could start. A cloud answers for every address.</summary>
    private List<IpResource> Unstarted(ClusterTopology topology)
    {
        var served = keeper.Held.Where(keeper.Serves).Select(place => place.Address).ToHashSet();
        return [.. topology.Groups.Where(group => !group.Disabled && !group.OnEveryMember && Planner.IsCandidate(topology, group, node))
            .SelectMany(group => group.Resources.OfType<IpResource>().Where(vip => vip.Exclusive && !group.IsInCloud(vip)))
            .ExceptBy(served, vip => IPAddress.Parse(vip.Address))];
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

    private bool Serves(Claimant claimant, InterfaceAddress vip)
    {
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
