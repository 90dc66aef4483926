using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>The VIPs of a simulated machine, all on one interface. Their lifetimes follow the lease, so it is kept here.</summary>
internal sealed class SimulatedAddresses(AgentProcess process) : IAddressKeeper, ILease
{
    public const string Interface = "eth0";

    private static readonly TimeSpan Instantly = TimeSpan.FromMicroseconds(30);
    private static readonly TimeSpan InspectionInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AnnouncementInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan LongestMissing = TimeSpan.FromSeconds(3);

    private readonly Machine _machine = process.Machine;
    private readonly Cluster _cluster = process.Cluster;
    private readonly Kernel _kernel = process.Machine.Kernel;
    private readonly Dictionary<IPAddress, AddressService> _served = [];
    private readonly HashSet<IPAddress> _parked = [];
    private long _freeAt;

    /// <value>Added by this process, and not yet removed.</value>
    public HashSet<IPAddress> Set { get; } = [];

    public Instant Now => _machine.Now;

    public Instant End
    {
        get;
        set
        {
            field = value;
            if (Now < value) // as in AddressUpkeep, an inherited lease that has ended renews nothing
                RenewLifetimes();
        }
    } = Instant.Past;

    public IReadOnlyList<AddressPlace> Places(IReadOnlyList<IpResource> resources) =>
        [.. resources.Select(resource => resource.Interface is { } name && name == _cluster.Troubles.MissingInterface
            ? new AddressPlace(resource, Address: null, LinkState.Missing, AddressPlace.TroubleOf(name, LinkState.Missing))
            : new AddressPlace(resource, AddressOf(resource), _machine.Link, null))];

    public IReadOnlyDictionary<IpResource, InterfaceAddress> Locate(IReadOnlyList<IpResource> resources) =>
        resources.ToDictionary(resource => resource, AddressOf);

    public void Resolve(IReadOnlyList<IpResource> resources, Action<IReadOnlyList<AddressPlace>> done) =>
        Post(Takes(_cluster.Speed.StartMax), () => done(Places(resources)));

    public void Add(IReadOnlyList<InterfaceAddress> addresses, Action<IReadOnlyDictionary<InterfaceAddress, Sentence>> done)
    {
        Post(Instantly, () =>
        {
            _parked.ExceptWith(addresses.Select(address => address.Address));
            var refusals = new Dictionary<InterfaceAddress, Sentence>();
            foreach (var address in addresses)
            {
                if (Refusal(address) is { } refusal)
                    refusals[address] = refusal;
                else
                    Write(address.Address);
            }

            done(refusals);
            process.CallFollows();
        });
        if (process.BeforeNextCall is not null && (_cluster.HostRandom.Even || _cluster.HostRandom.OneIn(2)))
            process.CallFollows();
    }

    public void Stage(IReadOnlyList<InterfaceAddress> addresses, Action done) => Post(Takes(_cluster.Speed.StartMax), () =>
    {
        var staged = addresses.Where(address => !Set.Contains(address.Address)).ToList();
        staged.ForEach(address => Write(address.Address));
        Park(staged);
        done();
    });

    public void RemoveSoon(IReadOnlyList<InterfaceAddress> addresses, Action accepted) => Post(Instantly, () =>
    {
        Park(addresses);
        accepted();
    });

    public void RemoveParked()
    {
        _kernel.Addresses.ExceptWith(_parked);
        Set.ExceptWith(_parked);
        _parked.Clear();
    }

    public void Serve(IReadOnlyList<AddressService> services)
    {
        Adopt(services);
        foreach (var service in services)
            _cluster.Gates.Opened(process, service.Address.Address);
    }

    public void Adopt(IReadOnlyList<AddressService> services)
    {
        foreach (var service in services)
        {
            _served[service.Address.Address] = service;
            Set.Add(service.Address.Address);
            if (!_kernel.HasFilter)
                _kernel.Open.Add(service.Address.Address);
            if (HasVirtualMac(service.Address.Address))
                KeepAnnouncing(service);
        }

        if (!_kernel.Addresses.IsSupersetOf(_served.Keys))
            Inspect();
    }

    public void Announce(IReadOnlyList<InterfaceAddress> addresses)
    {
        // Simulated clients have no neighbour cache, so only the switch listens.
        foreach (var vip in addresses.Select(address => address.Address).Where(HasVirtualMac))
        {
            if (_served.ContainsKey(vip) && Now < End && _machine.Link == LinkState.Up)
                _cluster.Delivery.Announces(_machine, vip);
        }
    }

    public void Withdraw(IEnumerable<InterfaceAddress> addresses)
    {
        foreach (var address in addresses)
        {
            _served.Remove(address.Address);
            if (!_kernel.HasFilter)
                _kernel.Open.Remove(address.Address);
        }
    }

    public void Remove(IReadOnlyList<InterfaceAddress> addresses, Action<IReadOnlyDictionary<InterfaceAddress, Sentence>> done) =>
        Post(Takes(_cluster.Speed.StopMax), () =>
        {
            _kernel.Addresses.ExceptWith(addresses.Select(address => address.Address));
            Set.ExceptWith(addresses.Select(address => address.Address));
            done(new Dictionary<InterfaceAddress, Sentence>());
        });

    public bool AnyIsMissing => !_served.Keys.All(_kernel.Addresses.Contains);

    /// <summary>Addresses may have gone: served ones are restored, or reported as lost if that stays impossible.</summary>
    public void Inspect() => Post(Instantly, () => Inspect(Now));

    private void Inspect(Instant since)
    {
        var missing = _served.Where(served => !_kernel.Addresses.Contains(served.Key)).ToList();
        if (missing.Count == 0)
            return;
        if (Now < End && _machine.Link != LinkState.Missing)
            missing.ForEach(served => Write(served.Key));
        else if (Now < End && Now - since >= LongestMissing)
            missing.ForEach(served => served.Value.Lost(Sentence.Verbatim("no such device"), since));
        _cluster.Scheduler.After(InspectionInterval, () => process.Guarded(() => Inspect(since)));
    }

    private bool HasVirtualMac(IPAddress address) => _machine.Topology.Groups.SelectMany(group => group.Resources)
        .Any(resource => resource is IpResource { VirtualMac: not null } vip && IPAddress.Parse(vip.Address).Equals(address));

    private void KeepAnnouncing(AddressService service)
    {
        if (!ReferenceEquals(_served.GetValueOrDefault(service.Address.Address), service))
            return;
        Announce([service.Address]);
        _cluster.Scheduler.After(AnnouncementInterval, () => process.Guarded(() => KeepAnnouncing(service)));
    }

    private Sentence? Refusal(InterfaceAddress address) =>
        !_kernel.HasFilter && Now >= End ? Sentence.Verbatim("the lease has ended")
        : _machine.Link == LinkState.Missing ? Sentence.Verbatim("no such device")
        : SimulatedPrograms.Refusal(_cluster.Troubles.Start(_machine.Name, address.Label!) ?? RandomFailure(address.Address));

    private string? RandomFailure(IPAddress address)
    {
        if (_cluster.RandomStartFailure() is not { } error)
            return null;
        foreach (var group in process.Topology.Groups.Where(group => group.Resources.Any(IsThisVip)))
            process.StartFails(group.Name);
        return error;

        bool IsThisVip(Resource resource) => resource is IpResource vip && vip.Address == $"{address}";
    }

    private void Park(IReadOnlyList<InterfaceAddress> addresses)
    {
        _parked.UnionWith(addresses.Select(address => address.Address));
        _cluster.Scheduler.After(TimeSpan.FromMilliseconds(500), () => process.Work(RemoveParked));
    }

    private void RenewLifetimes()
    {
        if (!_kernel.RenewLifetimes(End, Now))
            Inspect();
    }

    private void Write(IPAddress address)
    {
        RenewLifetimes();
        Set.Add(address);
        _kernel.Addresses.Add(address);
        LayerChecker.CheckAwake(_machine);
        _cluster.Gates.Appeared(_machine, address);
    }

    /// <summary>Safety fast without a filter relies on prompt removal.</summary>
    private TimeSpan Takes(TimeSpan most) => _machine.Topology.Safety == Safety.Fast ? Instantly
        : _cluster.HostRandom.Between(Instantly, most) + _cluster.Troubles.Takes;

    private void Post(TimeSpan takes, Action work)
    {
        _freeAt = Math.Max(_freeAt, _cluster.Scheduler.Now) + takes.Ticks;
        _cluster.Scheduler.At(_freeAt, () => process.Work(work));
    }

    private static InterfaceAddress AddressOf(IpResource resource) =>
        new(Interface, IPAddress.Parse(resource.Address), 32, Label: resource.Name);
}
