using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Linux;

/// <summary>
/// All that the agent asks of the kernel, in the network namespace it runs in. Two implementations pass one contract test suite:
/// <c>LinuxKernel</c> speaks netlink, and the tests' <c>MemoryKernel</c> keeps everything in memory.
/// Calls are synchronous, made from the agent's own threads, never the thread pool; each is safe from any thread.
/// A refusal is a <see cref="KernelException"/> that says what was asked, of what, and why not.
/// </summary>
public interface IKernel : IDisposable
{
    ILinks Links { get; }

    IAddresses Addresses { get; }

    IRoutes Routes { get; }

    IGate Gate { get; }

    IIpvs Ipvs { get; }

    ISettings Settings { get; }

    ITunnels Tunnels { get; }

    IAnnouncer Announcer { get; }

    Privileges Privileges => Privileges.All;
}

/// <summary>Network interfaces.</summary>
public interface ILinks
{
    IReadOnlyList<Link> List();

    /// <summary>Creates a device that only holds addresses, and sets it up or down. Going down removes its IPv6 addresses.</summary>
    void KeepDummy(string name, bool up = true);

    /// <summary>A dormant device (RFC 2863) carries packets, but is not reported as running.</summary>
    void SetDormant(string name, bool dormant);

    /// <summary>Creates a macvlan device in bridge mode. It stays down, so that it sends nothing before it is configured.</summary>
    void AddMacvlan(string name, Link parent, PhysicalAddress address);

    void SetUp(string name);

    /// <summary>One that is not there is no error.</summary>
    void Remove(string name);

    /// <summary>
    /// Called on a thread of its own with every link as it is, so that none is missed, then with each change (RTNLGRP_LINK);
    /// ends with <paramref name="cancellationToken"/>.
    /// </summary>
    void Watch(Action<Link> changed, CancellationToken cancellationToken);
}

/// <param name="Carrier">A cable with something at its other end (IFF_LOWER_UP).</param>
/// <param name="Lower">The index of the interface whose wire it uses (a VLAN's, a macvlan's); zero: its own.</param>
public sealed record Link(int Index, string Name, PhysicalAddress HardwareAddress, bool Up, bool Carrier, bool Loopback, int Lower = 0)
{
    /// <summary>It answers no ARP or neighbour solicitation (IFF_NOARP), like a tunnel or a dummy.</summary>
    public bool NoArp { get; init; }
}

/// <summary>Addresses of interfaces (RTM_NEWADDR, RTM_DELADDR, RTM_GETADDR).</summary>
public interface IAddresses
{
    /// <summary>The IPv4 addresses of an interface come in the order in which the kernel considers them as a source.</summary>
    IReadOnlyList<InterfaceAddress> List() => [.. ListWithLifetimes().Select(listed => listed.Address)];

    /// <summary>The same, each with what is left of its lifetime; null: it is permanent.</summary>
    IReadOnlyList<(InterfaceAddress Address, TimeSpan? Lifetime)> ListWithLifetimes();

    /// <summary>The interface whose connected network holds the address, as the routing table says; null when none does.</summary>
    string? InterfaceFor(IPAddress address) => InterfacesFor([address])[0];

    /// <summary>The same for many, in their order, from one reading of the routing table.</summary>
    IReadOnlyList<string?> InterfacesFor(IReadOnlyList<IPAddress> addresses);

    /// <summary>Sets the address, or renews its lifetime. IPv6 without duplicate address detection.</summary>
    /// <param name="lifetime">Whole seconds, at least one (IFA_CACHEINFO): the kernel removes it by itself then; null: for ever.</param>
    void Set(InterfaceAddress address, TimeSpan? lifetime);

    /// <summary>False when it was not there.</summary>
    bool Remove(InterfaceAddress address);

    /// <summary>Sets or renews many, in order. Each is tried; the answer has its refusal, or null, at its place.</summary>
    IReadOnlyList<KernelException?> SetAll(IReadOnlyList<AddressSetting> settings);

    /// <summary>Removes many, in order, and never takes other addresses of their networks along.</summary>
    IReadOnlyList<AddressRemoval> RemoveAll(IReadOnlyList<InterfaceAddress> addresses);

    /// <summary>
    /// Calls back on the calling thread, once at the start and then shortly after links or addresses changed, until it is cancelled.
    /// Changes that follow each other closely are one call. Setting an address with a lifetime is not reported.
    /// </summary>
    void Watch(Action<AddressChanges> changed, CancellationToken cancellationToken);
}

/// <param name="Lifetime">As for <see cref="IAddresses.Set"/>.</param>
public sealed record AddressSetting(InterfaceAddress Address, TimeSpan? Lifetime)
{
    /// <summary>
    /// IPv6: preferred lifetime 0, so that the kernel chooses it as a source only when there is no other (RFC 6724, rule 3).
    /// </summary>
    public bool Deprecated { get; init; }

    /// <summary>No route to its network is made (IFA_F_NOPREFIXROUTE). A renewal does not change this for IPv4.</summary>
    public bool NoPrefixRoute { get; init; }

    /// <summary>The metric of the route to its network (IFA_RT_PRIORITY); 0: the kernel's default.</summary>
    public uint Metric { get; init; }
}

public sealed record AddressRemoval(bool WasThere, KernelException? Refusal = null);

/// <summary>Routes, and the rules that choose among their tables.</summary>
public interface IRoutes
{
    /// <summary>The ordinary routes of the main table.</summary>
    IReadOnlyList<NetworkRoute> List();

    bool Has(NetworkRoute route);

    /// <summary>What is there already is no error; another route to the same destination is, and stays (EEXIST).</summary>
    void Add(NetworkRoute route);

    /// <summary>False when it was not there.</summary>
    bool Remove(NetworkRoute route);

    IReadOnlyList<NetworkRule> Rules();

    /// <summary>What is there already is no error.</summary>
    void Add(NetworkRule rule);

    /// <summary>False when it was not there.</summary>
    bool Remove(NetworkRule rule);
}

/// <param name="Gateway">Null: on the interface's own link.</param>
/// <param name="Interface">Null: where the gateway is.</param>
public sealed record NetworkRoute(IPNetwork Destination, IPAddress? Gateway, string? Interface)
{
    public const uint MainTable = 254;

    public uint Table { get; init; } = MainTable;

    /// <value>Null: unicast.</value>
    public Shared.Topology.RouteType? Type { get; init; }

    /// <value>0: the kernel's default.</value>
    public uint Metric { get; init; }

    public IPAddress? Source { get; init; }

    public bool OnLink { get; init; }

    /// <value>Another route to the same destination is no error: this one goes before it.</value>
    public bool Prepend { get; init; }

    /// <summary>The other one says the same, and maybe more.</summary>
    public bool IsPartOf(NetworkRoute other)
    {
        return Destination.Equals(other.Destination) && (Gateway is null || Gateway.Equals(other.Gateway))
            && (Interface is null || Interface == other.Interface) && Table == other.Table && Type == other.Type
            && (Metric == 0 || Metric == other.Metric) && (Source is null || Source.Equals(other.Source));
    }

    public override string ToString() =>
        $"{Destination}{(Gateway is null ? "" : " via " + Gateway)}{(Interface is null ? "" : " dev " + Interface)}";
}

/// <summary>The IPVS table (generic netlink family IPVS).</summary>
public interface IIpvs
{
    /// <summary>This kernel has ip_vs, and lets this process read the table.</summary>
    bool Available { get; }

    /// <summary>The kernel's answer, if it has ip_vs but denied access when <see cref="Available"/> last asked. Does not block.</summary>
    KernelException? Denial => null;

    IpvsReading Read();

    /// <summary>Of one service; none if it does not exist.</summary>
    IReadOnlyList<IpvsDestination> Destinations(IpvsServiceKey service) =>
        Read().Table.Services.FirstOrDefault(entry => entry.Service.Key == service)?.Destinations ?? [];

    /// <summary>In order, many at a time. Each operation is tried, whatever became of those before; answers the refusals.</summary>
    IReadOnlyList<IpvsRefusal> Apply(IReadOnlyList<IpvsOperation> operations);

    IpvsInfo Info();

    IpvsTimeouts Timeouts();

    void SetTimeouts(IpvsTimeouts timeouts);

    /// <summary>ip_vs_ftp follows FTP's data connections on port 21. A simulated table needs no helper.</summary>
    bool HasFtpHelper => true;

    /// <summary>Tries to load ip_vs_ftp, which the kernel never does by itself. <see cref="HasFtpHelper"/> tells the result.</summary>
    void LoadFtpHelper()
    {
    }

    /// <summary>At most one master and one backup.</summary>
    IReadOnlyList<IpvsSyncDaemon> SyncDaemons();

    void Start(IpvsSyncDaemon daemon);

    void Stop(IpvsSyncState daemon);

    /// <summary>Sets the counters of a service and its destinations to zero; null: all.</summary>
    void Zero(IpvsServiceKey? service);

    /// <summary>Deletes every service, whoever made it. The agent never does so by itself.</summary>
    void Flush();

    /// <summary>Of the calling thread's namespace. Costs the kernel a walk over its whole table.</summary>
    IReadOnlyList<IpvsConnection> Connections();

    /// <summary>The same one by one, for tables of any size.</summary>
    IEnumerable<IpvsConnection> EnumerateConnections() => Connections();

    /// <summary>The same as the kernel's text, for a <see cref="Ipvs.ConnectionScan"/>. A simulated table has none.</summary>
    Stream OpenConnections() => Stream.Null;
}

public sealed record IpvsRefusal(IpvsOperation Operation, KernelException Reason);

/// <summary>Settings of the kernel (sysctl(8)), by names with slashes: <c>net/ipv4/ip_forward</c>.</summary>
public interface ISettings
{
    /// <summary>Null when there is no such setting, or it may not be read.</summary>
    string? Read(string name);

    void Write(string name, string value);
}

/// <summary>The kernel's own tunnel devices, which unpack what a director sends through a tunnel.</summary>
public interface ITunnels
{
    bool IsOpen(TunnelEnd end);

    /// <summary>Loads what the kernel needs for it.</summary>
    void Open(TunnelEnd end);

    void Close(TunnelEnd end);
}

/// <param name="Device">e.g. tunl0.</param>
/// <param name="Kind">As <c>ip link add type</c> calls it: ipip, gre, sit, ip6tnl, ip6gre.</param>
/// <param name="GuePort">The UDP port of generic UDP encapsulation; 0: the packets come bare.</param>
/// <param name="Ipv6">The outer packets are IPv6.</param>
public sealed record TunnelEnd(string Device, string Kind, ushort GuePort = 0, bool Ipv6 = false);

/// <summary>Tells neighbours where an address is now. It sends nothing on an interface without ARP or an Ethernet address.</summary>
public interface IAnnouncer
{
    /// <summary>One gratuitous ARP request and reply (RFC 5227 §3), or one unsolicited neighbour advertisement with the override flag (RFC 4861 §7.2.6).</summary>
    void Announce(string interfaceName, IPAddress address) => Announce(interfaceName, [address], _ => true);

    /// <summary>The same for many in one pass.</summary>
    /// <param name="allowed">Asked just before each packet.</param>
    void Announce(string interfaceName, IReadOnlyList<IPAddress> addresses, Func<IPAddress, bool> allowed);

    /// <summary>Asks who has the address (RFC 5227 §2.1.1 probe, or neighbour solicitation) and answers every hardware address that replied within the time.</summary>
    IReadOnlyList<PhysicalAddress> WhoHas(string interfaceName, IPAddress address, TimeSpan wait) =>
        [.. WhoHas(interfaceName, [address], wait)[address]];

    /// <summary>The same for many within one wait. The host's own interfaces are never among the answers.</summary>
    ILookup<IPAddress, PhysicalAddress> WhoHas(string interfaceName, IReadOnlyList<IPAddress> addresses, TimeSpan wait);

    /// <summary>
    /// The same for addresses that are in use. The answer to an IPv6 probe goes to all nodes and draws their traffic (RFC 4861),
    /// so this asks from the link-local address, if there is one. It also finds another host that has a virtual MAC of this one.
    /// </summary>
    ILookup<IPAddress, PhysicalAddress> LookUp(string interfaceName, IReadOnlyList<IPAddress> addresses, TimeSpan wait) =>
        WhoHas(interfaceName, addresses, wait);
}

/// <summary>The kernel said no.</summary>
public sealed class KernelException : Exception
{
    public KernelException(string asked, int errno, string? explanation = null)
        : this(Describe(asked, errno, explanation is null ? null : Sentence.Verbatim(explanation)), asked, errno, explanation)
    {
    }

    internal KernelException(string asked, Sentence? why, int errno)
        : this(Describe(asked, errno, why), asked, errno, why?.ToString())
    {
    }

    private KernelException(Sentence said, string asked, int errno, string? explanation)
        : base(Sentence.Text(said))
    {
        Said = said;
        Errno = errno;
        Asked = asked;
        Explanation = explanation;
    }

    /// <summary>The message with its key.</summary>
    public Sentence Said { get; }

    /// <summary>Positive, e.g. 17 for EEXIST.</summary>
    public int Errno { get; }

    /// <summary>What was asked, of what: <c>add address 192.168.2.254/32 to eth0</c>.</summary>
    public string Asked { get; }

    /// <summary>The kernel's own words (NLMSGERR_ATTR_MSG), when it gave some.</summary>
    public string? Explanation { get; }

    private static Sentence Describe(string asked, int errno, Sentence? why) =>
        why is null ? (Sentence)$"{asked}: {KernelError.Name(errno)}" : $"{asked}: {KernelError.Name(errno)} ({why})";
}
