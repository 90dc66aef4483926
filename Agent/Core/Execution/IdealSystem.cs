using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>What is below the executor on an <see cref="IdealHost"/>. Nothing changes without a request.</summary>
internal sealed class IdealSystem(IdealHost host, Func<Instant> clock) : ILease, IVipFilter, IAddressKeeper, IProgramRunner, IEventSink
{
    private static readonly Dictionary<InterfaceAddress, Sentence> NoRefusals = [];

    public Instant Now => clock();

    public Instant End { get; set; } = Instant.Past;

    public bool Supported => true;

    public bool IsComplete => true;

    public TimeSpan ShortestLease => TimeSpan.Zero;

    public Sentence? Install(IReadOnlyDictionary<IPAddress, string?> vips, IReadOnlyList<PhysicalAddress> directors) => null;

    public Sentence? Remove() => null;

    public Sentence? Repair() => null;

    public bool Open(IReadOnlyList<IPAddress> addresses, Instant leaseEnd, out Sentence? refusal) => Renew(leaseEnd, out refusal);

    public bool Renew(Instant leaseEnd, out Sentence? refusal)
    {
        refusal = null;
        return true;
    }

    public void Resolve(IReadOnlyList<IpResource> resources, Action<IReadOnlyList<AddressPlace>> done) =>
        done([.. resources.Select(resource => host.Lacks(resource)
            ? new AddressPlace(resource, Address: null, LinkState.Missing, Sentence.Verbatim("missing"))
            : new AddressPlace(resource, AddressOf(resource), LinkState.Up, null))]);

    public IReadOnlyDictionary<IpResource, InterfaceAddress> Locate(IReadOnlyList<IpResource> resources) =>
        resources.Distinct().ToDictionary(resource => resource, AddressOf);

    public void Add(IReadOnlyList<InterfaceAddress> addresses, Action<IReadOnlyDictionary<InterfaceAddress, Sentence>> done) =>
        done(NoRefusals);

    public void Remove(IReadOnlyList<InterfaceAddress> addresses, Action<IReadOnlyDictionary<InterfaceAddress, Sentence>> done) =>
        done(NoRefusals);

    public void Stage(IReadOnlyList<InterfaceAddress> addresses, Action done) => done();

    public void RemoveSoon(IReadOnlyList<InterfaceAddress> addresses, Action accepted) => accepted();

    public void Start(string group, Resource resource, Action<Sentence?> done) => host.Start(resource, done);

    public void Launch(string group, Resource resource, Action<Sentence?> done) => host.Start(resource, done);

    public void Confirm(string group, Resource resource, Action<Sentence?> done) => done(null);

    public void Stop(string group, Resource resource, Action<Sentence?> done) => host.Stop(resource, done);

    public void Migrate(MigrateGroup order, Action<Sentence?> done) => done(null);

    public void Probe(ProbeGroup order, Action<IReadOnlyList<Resource>> done) => done([]);

    public void Monitor(string group, Resource resource, Action<GroupFailure> failed) { }

    public void EndMonitor(Resource resource) { }

    public void AwaitEnd(string group, Resource resource, Action ended) { }

    public void Retain(string group, Resource resource, Action<bool> done) => done(true);

    public void Adopt(IPAddress address, Instant leaseEnd) { }

    public void Adopt(IReadOnlyList<AddressService> services) { }

    public void KeepAwake(bool isAdding) { }

    public void Stage(IReadOnlyList<IPAddress> addresses) { }

    public void Close(IReadOnlyList<IPAddress> addresses) { }

    public void Serve(IReadOnlyList<AddressService> services) => host.Serve(services.Select(s => s.Address.Address), serves: true);

    public void Announce(IReadOnlyList<InterfaceAddress> addresses) { }

    public void Withdraw(IEnumerable<InterfaceAddress> addresses) => host.Serve(addresses.Select(a => a.Address), serves: false);

    public void Emit(string kind, EventSeverity severity, params ReadOnlySpan<(string Name, string Value)> data) { }

    private static InterfaceAddress AddressOf(IpResource resource) =>
        new(resource.Interface ?? "", IPAddress.TryParse(resource.Address, out var address) ? address : IPAddress.None, 0);
}
