using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// The VIP filter in the kernel: a filtered VIP passes only while it is open and the lease, which all VIPs share, has not ended.
/// A refusal is the kernel's error message; null means success.
/// </summary>
public interface IVipFilter
{
    /// <summary>False: the kernel has no filter, and only address lifetimes end a VIP.</summary>
    bool Supported { get; }

    /// <summary>Both layers are on every interface, and obey. A closed VIP then stays silent also through a firewall reload.</summary>
    bool IsComplete { get; }

    /// <summary>The kernel cannot time a shorter lease.</summary>
    TimeSpan ShortestLease { get; }

    /// <summary>The previous agent process opened it. Takes effect with the first <see cref="Install"/>.</summary>
    void Adopt(IPAddress address, Instant leaseEnd);

    /// <summary>Filters these VIPs, each with its interface if that is known. Open ones stay open.</summary>
    Sentence? Install(IReadOnlyDictionary<IPAddress, string?> vips, IReadOnlyList<PhysicalAddress> directors);

    Sentence? Remove();

    /// <summary>Adding closed VIPs to the host needs both layers. <see cref="Close"/> wakes them by itself.</summary>
    void KeepAwake(bool isAdding);

    /// <summary>A hint that <see cref="Open"/> may follow for these VIPs. They stay closed.</summary>
    void Stage(IReadOnlyList<IPAddress> addresses);

    /// <summary>Also moves the end of the lease. False: the lease has ended, or the kernel refused.</summary>
    bool Open(IReadOnlyList<IPAddress> addresses, Instant leaseEnd, out Sentence? refusal);

    /// <summary>False: the lease had already ended, or the kernel refused.</summary>
    bool Renew(Instant leaseEnd, out Sentence? refusal);

    void Close(IReadOnlyList<IPAddress> addresses);

    /// <summary>Undoes what other programs did to the filter, and returns what that was, or null. Safe from any thread.</summary>
    Sentence? Repair();
}
