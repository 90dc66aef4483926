using System.Collections.Concurrent;
using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Adds, keeps, announces and removes VIPs on a thread of its own: these calls wait for the kernel's network lock, which others may hold
/// for many milliseconds. The thread ranks below the loop, so a thousand addresses never delay a heartbeat. Callbacks run on it.
/// </summary>
public sealed partial class AddressKeeper : IAddressKeeper, IDisposable
{
    /// <summary>How long an address may outlast the lease, whatever the deadtime: two renewals, a second of rounding, and a second that the kernel may be late.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromSeconds(4);

    /// <summary>From a start to the first inspection: the announcements of the burst go first.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(20);

    private readonly IKernel _kernel;
    private readonly LeaseClock _lease;
    private readonly EventLog _events;
    private readonly ILogger _log;
    private readonly Worker _worker = new("kernel", realTime: true, RealTime.BelowTheLoop);
    private readonly ConcurrentDictionary<InterfaceAddress, HeldAddress> _held = new();
    private readonly AddressLifetimes _lifetimes;
    private readonly AddressAnnouncements _announcements;
    private readonly AddressUpkeep _upkeep;
    private readonly AddressWatch _watch;
    private Instant _renewAt = Instant.Never;
    private bool _inspecting;

    public AddressKeeper(IKernel kernel, LeaseClock lease, EventLog events, ILogger<AddressKeeper> log)
    {
        _kernel = kernel;
        _lease = lease;
        _events = events;
        _log = log;
        Ownership = new AddressOwnership(kernel, lease);
        _lifetimes = new AddressLifetimes(kernel, lease);
        Claims = new RouteClaims(kernel, lease, _lifetimes, _worker);
        _announcements = new AddressAnnouncements(kernel, lease, events, _worker, log);
        _upkeep = new AddressUpkeep(kernel, lease, events, _lifetimes, _announcements, log);
        _watch = new AddressWatch(kernel, _worker, Changed, log);
    }

    /// <summary>The addresses that this agent has taken and not yet given up. Readable from any thread.</summary>
    public IReadOnlySet<IPAddress> Set => All.Select(a => a.Address.Address).ToHashSet();

    /// <summary>Those of them that are there, with their interfaces. Readable from any thread.</summary>
    public IReadOnlyList<InterfaceAddress> Held => [.. All.Where(a => a.MissingSince is null).Select(a => a.Address)];

    /// <summary>Those of <see cref="Held"/> that an agent added. Readable from any thread.</summary>
    internal IEnumerable<InterfaceAddress> Added =>
        All.Where(a => a is { MissingSince: null, Foreign: false, ParkedUntil: null }).Select(a => a.Address);

    internal AddressOwnership Ownership { get; }

    internal RouteClaims Claims { get; }

    /// <value>Why an address must not be added; null: it may.</value>
    internal Func<IPAddress, Sentence?> Veto { get; set; } = _ => null;

    private IEnumerable<HeldAddress> All => _held.Select(pair => pair.Value);

    /// <summary>It is held and its filter is open. From any thread.</summary>
    public bool Serves(InterfaceAddress address) => _held.GetValueOrDefault(address)?.Service is not null;

    public void Resolve(IReadOnlyList<IpResource> resources, Action<IReadOnlyList<AddressPlace>> done) => _worker.Post(() =>
    {
        var resolved = ServiceAddresses.ResolveAll(resources, _kernel);
        if (_held.IsEmpty)
            _upkeep.Forget();
        foreach (var link in resolved.Select(r => r.Link).OfType<Link>())
            _upkeep.Remember(link);
        done(resolved);
    });

    public IReadOnlyDictionary<IpResource, InterfaceAddress> Locate(IReadOnlyList<IpResource> resources) =>
        ServiceAddresses.Locate(resources, _kernel);

    public void Add(
        IReadOnlyList<InterfaceAddress> addresses, Action<IReadOnlyDictionary<InterfaceAddress, Sentence>> done) => _worker.Post(() =>
    {
        var refusals = AddNow(Unpark(addresses));
        Report(EventKind.AddressAdded, Find(addresses).Where(a => !a.Foreign).Select(a => a.Address), refusals);
        done(refusals);
    });

    public void Serve(IReadOnlyList<AddressService> services)
    {
        var serving = new List<HeldAddress>(services.Count);
        foreach (var service in services)
        {
            if (!_held.TryGetValue(service.Address, out var address))
                continue;
            address.Service = service;
            serving.Add(address);
        }

        _worker.Post(() =>
        {
            _announcements.Begin(serving);
            Claims.Begin(serving);
            InspectAt(LeaseClock.Now + Settling);
        });
    }

    public void Withdraw(IEnumerable<InterfaceAddress> addresses)
    {
        foreach (var address in Find(addresses))
            address.Service = null;
    }

    public void Adopt(IReadOnlyList<AddressService> services)
    {
        var foreign = ForeignPlaces(services.Count);
        var adopted = services.Select(service => new HeldAddress(service.Address)
        {
            Service = service,
            Foreign = foreign.Contains(AddressOwnership.Place(service.Address)),
        }).ToList();
        foreach (var address in adopted)
            _held[address.Address] = address;
        _worker.Post(() =>
        {
            _announcements.Resume(adopted);
            Claims.Resume(adopted);
            Renew();
        });
    }

    /// <summary>
    /// Before there is anything to do: removes an address that is not there, so that the first takeover finds its code ready.
    /// </summary>
    public void Rehearse(IEnumerable<IpResource> resources) => _worker.Post(() =>
    {
        var first = ServiceAddresses.ResolveAll([.. resources.Take(1)], _kernel).Select(r => r.Address).OfType<InterfaceAddress>();
        _kernel.Addresses.RemoveAll([.. Take([.. first], refusals: []).Where(a => !a.Foreign).Select(a => a.Address)]);
    });

    public void Remove(
        IReadOnlyList<InterfaceAddress> addresses, Action<IReadOnlyDictionary<InterfaceAddress, Sentence>> done) =>
        _worker.Post(() => done(RemoveNow(addresses)));

    /// <summary>Leaves the VIPs to the next process: they stay set, and are no longer restored or renewed. Does not wait.</summary>
    public void PassOn()
    {
        Withdraw(_held.Keys);
        _worker.Post(() =>
        {
            RemoveParked(Instant.Never);
            _held.Clear();
        });
    }

    public void Announce(IReadOnlyList<InterfaceAddress> addresses) => _worker.Post(() => _announcements.Begin(Find(addresses)));

    public void AnnounceOnce(IReadOnlyList<InterfaceAddress> addresses) => _worker.Post(() => _announcements.Once(Find(addresses)));

    /// <summary>Ends their series, until something begins a new one.</summary>
    internal void StopAnnouncing(IReadOnlyList<InterfaceAddress> addresses) =>
        _worker.Post(() => Find(addresses).ForEach(address => address.AnnounceAt = Instant.Never));

    /// <summary>Announces none of these VIPs until a call leaves them out, which begins a new series for those that it serves.</summary>
    internal void KeepQuiet(IReadOnlySet<IPAddress> vips) => _worker.Post(() =>
    {
        var ended = _announcements.Quiet.Except(vips).ToHashSet();
        _announcements.Quiet = vips;
        if (ended.Count > 0)
            _announcements.Begin(Find([.. Held.Where(held => ended.Contains(held.Address) && Serves(held))]));
    });

    /// <summary>Fails the VIP's group, if the VIP is served. From any thread.</summary>
    internal void GiveUp(InterfaceAddress address, Sentence reason) =>
        _held.GetValueOrDefault(address)?.Service?.Lost(reason, LeaseClock.Now);

    public void Dispose()
    {
        _worker.Dispose();
        _watch.Dispose();
    }

    private Dictionary<InterfaceAddress, Sentence> AddNow(IReadOnlyList<InterfaceAddress> addresses)
    {
        var refusals = new Dictionary<InterfaceAddress, Sentence>();
        var taking = Take(addresses, refusals);
        foreach (var foreign in taking.Where(a => a.Foreign))
            _held[foreign.Address] = foreign;
        var adding = taking.FindAll(a => !a.Foreign);
        _lifetimes.Expect(All.Concat(adding).Count(a => a.IPv6));
        foreach (var batch in adding.Chunk(AddressLifetimes.BatchLength))
        {
            if (!_kernel.Gate.Supported && !_lease.Holds)
            {
                foreach (var late in batch)
                    refusals[late.Address] = $"the lease expired before the address was ready";
                continue;
            }

            foreach (var (address, refusal) in batch.Zip(_lifetimes.Write(batch)))
            {
                if (refusal is null)
                    _held[address.Address] = address;
                else
                    refusals[address.Address] = refusal.Said;
            }

            RenewInTime();
        }

        RenewInTime();
        return refusals;
    }

    private Dictionary<InterfaceAddress, Sentence> RemoveNow(IReadOnlyList<InterfaceAddress> addresses)
    {
        var (removed, refusals) = (new List<InterfaceAddress>(), new Dictionary<InterfaceAddress, Sentence>());
        var held = Find(addresses); // the stop after a refused start also names addresses that were never added
        Release([.. held.Where(a => a.Foreign).Select(a => a.Address)], refusals);
        foreach (var batch in held.Where(a => !a.Foreign).Select(a => a.Address).Chunk(AddressLifetimes.BatchLength))
        {
            foreach (var (address, removal) in batch.Zip(_kernel.Addresses.RemoveAll(batch)))
            {
                if (removal.Refusal is { } refusal)
                    refusals[address] = refusal.Said;
                else
                    _held.TryRemove(address, out _);
                if (removal.WasThere)
                    removed.Add(address);
            }

            RenewInTime();
        }

        // Last, so that the daemon sends one withdrawal and no update before it.
        foreach (var (vip, refusal) in Claims.End(addresses))
            refusals[vip] = refusal.Said;
        Report(EventKind.AddressRemoved, removed, refusals);
        return refusals;
    }

    private List<HeldAddress> Find(IEnumerable<InterfaceAddress> addresses) =>
        [.. addresses.Select(address => _held.GetValueOrDefault(address)).OfType<HeldAddress>()];

    /// <summary>Those that may be served, each marked if someone else has put it there already.</summary>
    private List<HeldAddress> Take(IReadOnlyList<InterfaceAddress> addresses, Dictionary<InterfaceAddress, Sentence> refusals)
    {
        var taken = new List<HeldAddress>(addresses.Count);
        try
        {
            var foreign = ForeignPlaces(addresses.Count);
            foreach (var address in addresses)
            {
                if (Veto(address.Address) is { } veto)
                    refusals[address] = veto;
                else
                    taken.Add(new HeldAddress(address) { Foreign = foreign.Contains(AddressOwnership.Place(address)) });
            }
        }
        catch (KernelException e)
        {
            foreach (var address in addresses)
                refusals[address] = e.Said;
        }

        return taken;
    }

    /// <summary>Without a VIP filter a foreign address goes on answering, so its stop fails: no second node may start it.</summary>
    private void Release(List<InterfaceAddress> foreign, Dictionary<InterfaceAddress, Sentence> refusals)
    {
        try
        {
            var answering = ForeignPlaces(_kernel.Gate.Supported ? 0 : foreign.Count);
            foreach (var one in foreign)
            {
                if (answering.Contains(AddressOwnership.Place(one)))
                    refusals[one] = $"{one.Address} stays on {one.Interface}, because the agent did not add it and has no VIP filter "
                        + $"here. Remove the address.";
                else
                    _held.TryRemove(one, out _);
            }
        }
        catch (KernelException e)
        {
            foreign.ForEach(one => refusals[one] = e.Said);
        }
    }

    private HashSet<(string Interface, IPAddress Address)> ForeignPlaces(int wanted) =>
        wanted == 0 ? [] : [.. Ownership.Read().Foreign.Select(AddressOwnership.Place)];

    private void Changed(AddressChanges changes)
    {
        if (_held.IsEmpty)
            return;
        _upkeep.Disturbed(changes.Disturbed);
        InspectAt(_upkeep.PausedUntil);
    }

    private void InspectAt(Instant at)
    {
        if (_inspecting)
            return;
        _inspecting = true;
        _worker.PostAt(at, () =>
        {
            _inspecting = false;
            if (_held.IsEmpty)
                return;
            _watch.Start();
            _upkeep.Inspect([.. All]);
        });
    }

    // Also called between batches: adding a thousand IPv6 addresses can take the kernel longer than the others have left.
    private void RenewInTime()
    {
        if (LeaseClock.Now >= _renewAt)
            Renew();
        else if (_renewAt == Instant.Never && !_held.IsEmpty)
            RenewLater();
    }

    // The inspection comes first, because a renewal would add a deleted address again without an event or an announcement.
    private void Renew()
    {
        _renewAt = Instant.Never;
        List<HeldAddress> held = [.. All];
        if (held.Count == 0)
            return;
        RenewLater();
        _watch.Start();
        _lifetimes.Expect(held.Count(a => a.IPv6));
        _upkeep.Inspect(held);
        Claims.Renew();
        _upkeep.Renew(held);
    }

    private void RenewLater()
    {
        var at = _renewAt = LeaseClock.Now + AddressLifetimes.RenewInterval;
        _worker.PostAt(at, () =>
        {
            if (_renewAt == at) // else it was done between two batches
                Renew();
        });
    }

    private void Report(string kind, IEnumerable<InterfaceAddress> changed, Dictionary<InterfaceAddress, Sentence> refusals)
    {
        AddressEvents.Emit(_events, kind, EventSeverity.Info, changed);
        if (refusals.Count > 0)
            LogRefused(refusals.Values.First().ToString());
    }

    [LoggerMessage(LogLevel.Warning, "the kernel refused: {Refusal}")]
    private partial void LogRefused(string refusal);
}
