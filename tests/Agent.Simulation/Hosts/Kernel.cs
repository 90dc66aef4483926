using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>What one machine's kernel keeps whatever becomes of the agent: addresses, the VIP filter and services.</summary>
public sealed class Kernel
{
    /// <summary>How long an address outlasts the lease behind a filter.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(3);

    private Instant _addressesExpire = Instant.Past;

    public bool HasFilter { get; init; } = true;

    /// <value>The filter has a second layer, which a firewall reload leaves in place.</value>
    public bool HasEbpf { get; init; } = true;

    /// <value>How late a VIP ends after <see cref="Until"/>: up to a jiffy, and without a filter also the rest of its lifetime.</value>
    public TimeSpan Lateness { get; init; }

    public HashSet<IPAddress> Addresses { get; } = [];

    /// <value>What runs beside addresses, routes included; no lease ends it.</value>
    public SortedSet<string> Services { get; } = new(StringComparer.Ordinal);

    /// <value>Clones and non-exclusive services of a crashed agent that the next one has neither adopted nor started again.</value>
    public HashSet<string> Abandoned { get; } = new(StringComparer.Ordinal);

    /// <value>Services that an administrator started. A start that finds one running adds no copy.</value>
    public HashSet<string> ByHand { get; } = new(StringComparer.Ordinal);

    /// <value>Paused copies of virtual machines, each with the machine's age when it was copied. They outlive an agent.</value>
    public Dictionary<string, long> Copies { get; } = new(StringComparer.Ordinal);

    public HashSet<IPAddress> Filtered { get; } = [];

    /// <value>What the agent has opened in the filter; without one, what it serves.</value>
    public HashSet<IPAddress> Open { get; } = [];

    /// <value>The end of the lease as the kernel knows it.</value>
    public Instant Until { get; set; } = Instant.Past;

    /// <value>The nftables tables are gone.</value>
    public bool Flushed { get; set; }

    /// <value>The agent has not yet had its turn to react to the last flush.</value>
    public bool FlushUnseen { get; set; }

    /// <value>The filter is lifted and the agent cannot know yet: docs/dev/protocol.md guarantees nothing for that time.</value>
    public bool Unguarded => Flushed && FlushUnseen && !HasEbpf;

    /// <value>The inet table has no hooks.</value>
    public bool Dormant { get; set; }

    /// <value>Clients reach an interface without the eBPF programs: it is new, or its tc filters were deleted.</value>
    public bool BareInterface { get; set; }

    /// <value>Neither layer sees that interface's IP packets.</value>
    public bool Bypassed => BareInterface && (Dormant || Flushed);

    internal CopyRecord? CopyRecord { get; set; }

    internal StartRecords Records { get; } = new();

    internal SimulatedNftables Nftables => field ??= new(Filtered, Open);

    /// <value>Null without eBPF, and until an agent has installed the filter.</value>
    internal SimulatedEbpf? Ebpf { get; set; }

    /// <summary>As for a packet, each layer that is in place has to pass it.</summary>
    public bool Answers(IPAddress address, Instant now) => Addresses.Contains(address) && now < _addressesExpire
        && (Flushed || Dormant || Nftables.Passes(address, now))
        && (BareInterface || Ebpf?.Passes(address, leased: now < Until) != false);

    /// <summary>A VIP that is on the host behind the closed filter; null: none.</summary>
    public IPAddress? ClosedButSet() => Addresses.FirstOrDefault(address => Filtered.Contains(address) && !Open.Contains(address));

    /// <summary>Renews the lifetimes of all addresses. False: they had expired, and are gone.</summary>
    public bool RenewLifetimes(Instant leaseEnd, Instant now)
    {
        var inTime = Addresses.Count == 0 || now < _addressesExpire;
        if (!inTime)
            Addresses.Clear();
        _addressesExpire = Instant.Max(leaseEnd, now) + (HasFilter ? Linger : Lateness);
        if (!HasFilter)
            Until = leaseEnd;
        return inTime;
    }

    public void Clear()
    {
        Open.Clear();
        Addresses.Clear();
        Services.Clear();
    }
}
