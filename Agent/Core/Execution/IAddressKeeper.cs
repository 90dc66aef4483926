using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>Adds, keeps, announces and removes VIPs on a host, in the order of the calls. Callbacks may come on any thread.</summary>
public interface IAddressKeeper
{
    /// <param name="done">Gets where each resource belongs now, in their order.</param>
    void Resolve(IReadOnlyList<IpResource> resources, Action<IReadOnlyList<AddressPlace>> done);

    /// <summary>Where each resource's address is set now, or else where it belongs. Waits for the kernel: only for the start.</summary>
    IReadOnlyDictionary<IpResource, InterfaceAddress> Locate(IReadOnlyList<IpResource> resources);

    /// <summary>Where no filter holds them back, none is added after the lease has ended.</summary>
    /// <param name="done">Gets the refusals, by address.</param>
    void Add(IReadOnlyList<InterfaceAddress> addresses, Action<IReadOnlyDictionary<InterfaceAddress, Sentence>> done);

    /// <summary>Adds closed VIPs ahead of a start. They are removed within a second, unless <see cref="Add"/> names them.</summary>
    void Stage(IReadOnlyList<InterfaceAddress> addresses, Action done);

    /// <summary>Removes closed VIPs once their next owner has had time to start, unless <see cref="Add"/> names them first.</summary>
    void RemoveSoon(IReadOnlyList<InterfaceAddress> addresses, Action accepted);

    /// <summary>Their filter has opened: they are announced, and restored when they go, until <see cref="Withdraw"/>.</summary>
    void Serve(IReadOnlyList<AddressService> services);

    /// <summary>They are set and served, by another process of this agent.</summary>
    void Adopt(IReadOnlyList<AddressService> services);

    /// <summary>Starts a new series of announcements for those that are served.</summary>
    void Announce(IReadOnlyList<InterfaceAddress> addresses);

    /// <summary>Takes effect before it returns, so that no announcement follows the closing of their filter.</summary>
    void Withdraw(IEnumerable<InterfaceAddress> addresses);

    /// <param name="done">Gets the refusals, by address.</param>
    void Remove(IReadOnlyList<InterfaceAddress> addresses, Action<IReadOnlyDictionary<InterfaceAddress, Sentence>> done);
}

/// <summary>A VIP whose filter is open.</summary>
/// <param name="Burst">How many announcements follow each other closely at the start of a series.</param>
/// <param name="Lost">
/// Called on the keeper's thread when the address is gone and cannot be restored: with the kernel's refusal, and when it was first missed.
/// </param>
public sealed record AddressService(InterfaceAddress Address, int Burst, Action<Sentence, Instant> Lost);
