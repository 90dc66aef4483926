using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Linux;

/// <summary>
/// The VIP filter: the kernel neither answers for a VIP nor sends from it, on any interface, unless the VIP is open and the node's lease
/// has not ended. All open VIPs share that one end, a reading of <c>BootClock.Ticks</c>. Safe from any thread.
/// </summary>
public interface IGate
{
    /// <summary>The kernel can do it; else address lifetimes must serve.</summary>
    bool Supported { get; }

    /// <summary>Why the filter, or a part of it, would not outlast a firewall reload while the agent hangs; null when it would.</summary>
    string? Limitation { get; }

    /// <summary>These VIPs are open, by another process of this agent. Takes effect with the first <see cref="Install"/>.</summary>
    void Adopt(IReadOnlyList<IPAddress> addresses, long leaseEnd);

    /// <summary>Filters these VIPs, replacing what earlier processes left. What is open and stays in the plan stays open.</summary>
    void Install(GatePlan plan);

    /// <summary>These TCP ports are reachable, on any address, only until the lease ends. Only nftables enforces that.</summary>
    void GuardPorts(IReadOnlyList<int> ports);

    /// <summary>Adding closed VIPs to the host needs both layers. <see cref="Close"/> wakes them by itself.</summary>
    void KeepAwake(bool isAdding);

    /// <summary>Does the slow part of an <see cref="Open"/> of exactly these VIPs in advance. They stay closed.</summary>
    void Stage(IReadOnlyList<IPAddress> addresses);

    /// <summary>Opens VIPs and moves the end of the lease. False, and none is opened, when the lease has ended or is about to.</summary>
    bool Open(IReadOnlyList<IPAddress> addresses, long leaseEnd);

    /// <summary>Moves the end of the lease forward without waiting for the kernel. False when the lease had already ended.</summary>
    bool Renew(long leaseEnd);

    /// <summary>Closes at once; what is closed already is no error.</summary>
    void Close(IReadOnlyList<IPAddress> addresses);

    /// <summary>Returns when <see cref="Repair"/> may have something to do. For one thread.</summary>
    void WaitForChange(CancellationToken cancellationToken);

    /// <summary>Follows the host's interfaces and undoes what other programs did to the filter. Answers what that was, or null.</summary>
    Sentence? Repair();

    /// <summary>Takes the whole filter out of the kernel.</summary>
    void Remove();

    /// <summary>Leaves the filter as it is, to another process: this one repairs it no more.</summary>
    void Release();
}

/// <param name="Held">The VIPs that this node may hold, each with its interface; null or missing: the one in its network.</param>
/// <param name="Directors">The other directors' MACs: where this node is also a real server, their packets for a closed VIP pass.</param>
public sealed record GatePlan(IReadOnlyDictionary<IPAddress, string?> Held, IReadOnlyList<PhysicalAddress> Directors);
