using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Holds a declared VIP back until it is accepted: a probe found it unused, a member serves it, or a predecessor did. An address of
/// the host itself is never accepted. An accepted VIP is not probed again while it stays declared. Safe from any thread.
/// </summary>
/// <param name="changed">A result of <see cref="ObstacleTo"/> has changed. Must not block.</param>
internal sealed class NewVips(string node, IKernel kernel, AddressKeeper keeper, AcceptedVips accepted, Action changed) : IDisposable
{
    private const int MostWithdrawn = 1_024;

    /// <summary>The answer may come from a member that has just started the VIP, and whose report is still under way.</summary>
    private static readonly TimeSpan Confirmation = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PendingInterval = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Worker _worker = new("new VIPs");
    private volatile Dictionary<IPAddress, Finding> _new = []; // replaced, never changed
    private volatile Dictionary<IPAddress, Finding> _withdrawn = []; // replaced, never changed
    private volatile OwnAddresses _own = new(null, new HashSet<IPAddress>());
    private ClusterTopology? _topology;

    /// <value>False: only the host's own addresses are held back.</value>
    public bool Probes { get; init; } = true;

    public AcceptedVips Accepted => accepted;

    public bool Any => _new.Count > 0;

    public OwnAddresses Own => _own;

    public IEnumerable<(IPAddress Vip, string Hardware)> InUse =>
        _new.Where(vip => vip.Value.InUse).Select(vip => (vip.Key, vip.Value.AnsweredBy!));

    public static Sentence IsOwn(IPAddress address, string name) => $"{address} is the node's own address on {name}";

    public static Sentence IsInUse(IPAddress address, string hardware) => $"another host ({hardware}) answers for {address}";

    /// <summary>Call it before the conditions and the loop get the topology: the VIP filter must not close the host's address.</summary>
    public void Follow(ClusterTopology topology)
    {
        lock (_lock)
        {
            if (ReferenceEquals(topology, _topology))
                return;
            _topology = topology;
            accepted.Follow(topology);
            var declared = AcceptedVips.Declared(topology);
            _withdrawn = _new.Concat(_withdrawn).ExceptBy(declared, vip => vip.Key).Take(MostWithdrawn).ToDictionary();
            _new = declared.Where(address => !accepted.Contains(address))
                .ToDictionary(address => address, address => (_new.GetValueOrDefault(address) ?? new()) with { AwaitsInterface = false });
        }

        FindOwn(topology);
        _worker.Post(() => Look(topology));
    }

    /// <summary>A member serves these. Does not wait.</summary>
    public void ServedByPeers(IReadOnlyList<IpResource> vips)
    {
        var waiting = _new;
        var served = vips.Select(AddressOf).Where(address => waiting.GetValueOrDefault(address) is { OwnOn: null }).ToHashSet();
        if (served.Count > 0)
            _worker.Post(() => Change(null, (address, finding) => finding.OwnOn is null && served.Contains(address) ? null : finding));
    }

    /// <summary>What keeps the group from starting here; null: nothing.</summary>
    public VipObstacle? ObstacleTo(Group group)
    {
        var (waiting, pending) = (_new, (VipObstacle?)null);
        foreach (var vip in waiting.Count == 0 ? [] : group.Resources.OfType<IpResource>())
        {
            if (!waiting.TryGetValue(AddressOf(vip), out var finding))
                continue;
            if (finding.OwnOn is not null || finding.InUse)
                return new VipObstacle(vip.Name, ConditionState.Failing, finding.Trouble(AddressOf(vip))!);
            if (!finding.AwaitsInterface)
                pending ??= new VipObstacle(vip.Name, ConditionState.Pending, $"probing the new VIP {vip.Address}");
        }

        return pending;
    }

    /// <summary>
    /// For a start that was ordered in spite of the obstacle. A revision that removes such a VIP ends its obstacle a moment before the
    /// loop has that revision, so a withdrawn VIP stays refused.
    /// </summary>
    public Sentence? Refusal(IPAddress address) =>
        (_new.GetValueOrDefault(address) ?? _withdrawn.GetValueOrDefault(address))?.Trouble(address);

    public void Dispose() => _worker.Dispose();

    private static IPAddress AddressOf(IpResource vip) => IPAddress.Parse(vip.Address);

    private void Look(ClusterTopology topology)
    {
        if (!Any || !ReferenceEquals(topology, _own.Topology))
            return;
        var own = FindOwn(topology);
        var more = own is not null && Probe(topology, own);
        var soon = _new.Values.Any(finding => finding is { AnsweredBy: not null, InUse: false });
        _worker.PostAt(LeaseClock.Now + (more ? TimeSpan.Zero : soon ? PendingInterval : Interval), () => Look(topology));
    }

    /// <returns>The addresses that no agent added; null if they were not read.</returns>
    private List<InterfaceAddress>? FindOwn(ClusterTopology topology)
    {
        try
        {
            var foreign = Any ? keeper.Ownership.Read().Foreign : [];
            var own = ForeignAddresses.Among(foreign, VipFilterControl.VipsOf(topology, node), kernel).ToLookup(a => a.Address);
            var held = keeper.Set;
            Change(topology, (address, finding) =>
                held.Contains(address) ? null : finding with { OwnOn = own[address].FirstOrDefault()?.Interface });
            return foreign;
        }
        catch (KernelException)
        {
            Change(topology, (_, finding) => finding); // the next look reads them again
            return null;
        }
    }

    /// <returns>Some were left out that have not been probed yet.</returns>
    private bool Probe(ClusterTopology topology, List<InterfaceAddress> own)
    {
        var waiting = _new;
        var groups = topology.Groups.Where(group => !group.Disabled && Planner.IsCandidate(topology, group, node)).ToList();
        var places = ServiceAddresses.ResolveAhead([.. groups.SelectMany(AddressProbe.AsProbed)], kernel)
            .Where(place => waiting.GetValueOrDefault(AddressOf(place.Resource)) is { OwnOn: null }).ToList();
        var ready = places.Where(place => place.State == LinkState.Up).Select(place => place.Address!)
            .OrderBy(place => waiting[place.Address].ProbedAt.Ticks).ToList();
        var inCloud =
            groups.SelectMany(group => group.Resources.OfType<IpResource>().Where(group.IsInCloud)).Select(AddressOf).ToHashSet();
        var isAsked = ready.ToLookup(place => Probes && !inCloud.Contains(place.Address));
        var answers = AddressProbe.Run(kernel, isAsked[true], own)
            .Concat(isAsked[false].Select(place => KeyValuePair.Create(place, (string?)null)))
            .DistinctBy(answer => answer.Key.Address).ToDictionary(answer => answer.Key.Address, answer => answer.Value);
        // The group itself may create the interface, or run without its carrier, so its start cannot wait for a probe.
        var required = groups.SelectMany(HostNeeds.Of).Where(need => need.Certain && need.Address.TrackCarrier != false)
            .Select(need => need.Address.Name).ToHashSet(StringComparer.Ordinal);
        var later = places.Where(place => place.State != LinkState.Up && !required.Contains(place.Resource.Name))
            .Select(place => AddressOf(place.Resource)).ToHashSet();
        var now = LeaseClock.Now;
        Change(topology, (address, finding) => !answers.TryGetValue(address, out var hardware)
            ? (later.Contains(address) ? new Finding { AwaitsInterface = true } : finding with { AwaitsInterface = false })
            : hardware is null ? null : finding.Answered(hardware, now));
        return ready.Exists(place => !answers.ContainsKey(place.Address) && waiting[place.Address].ProbedAt == Instant.Past);
    }

    /// <param name="topology">Nothing changes if another one has arrived meanwhile; null: any.</param>
    /// <param name="change">Returns null to accept the VIP.</param>
    private void Change(ClusterTopology? topology, Func<IPAddress, Finding, Finding?> change)
    {
        lock (_lock)
        {
            if (topology is not null && !ReferenceEquals(topology, _topology))
                return;
            var after = _new.Select(vip => (vip.Key, Finding: change(vip.Key, vip.Value))).ToList();
            var same = after.TrueForAll(vip => vip.Finding == _new[vip.Key]);
            accepted.Add(after.Where(vip => vip.Finding is null).Select(vip => vip.Key));
            _new = after.Where(vip => vip.Finding is not null).ToDictionary(vip => vip.Key, vip => vip.Finding!);
            _own = new OwnAddresses(_topology, _new.Where(vip => vip.Value.OwnOn is not null).Select(vip => vip.Key).ToHashSet());
            if (same)
                return;
        }

        changed();
    }

    private sealed record Finding
    {
        /// <value>The interface on which the host has the address.</value>
        public string? OwnOn { get; init; }

        public bool AwaitsInterface { get; init; }

        public string? AnsweredBy { get; private init; }

        public Instant ProbedAt { get; private init; } = Instant.Past;

        public bool InUse => AnsweredBy is not null && ProbedAt >= AnsweredSince + Confirmation;

        private Instant AnsweredSince { get; init; }

        public Finding Answered(string hardware, Instant now) =>
            new() { AnsweredBy = hardware, ProbedAt = now, AnsweredSince = AnsweredBy is null ? now : AnsweredSince };

        public Sentence? Trouble(IPAddress address) =>
            OwnOn is not null ? IsOwn(address, OwnOn) : AnsweredBy is not null ? IsInUse(address, AnsweredBy) : null;
    }
}

/// <summary>The VIPs of a topology that are addresses of the host itself, which the VIP filter must leave alone.</summary>
internal sealed record OwnAddresses(ClusterTopology? Topology, IReadOnlySet<IPAddress> Addresses);
