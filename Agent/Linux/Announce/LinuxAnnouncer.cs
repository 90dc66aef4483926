using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Route;

namespace ClusterPortal.Agent.Linux.Announce;

/// <summary>ARP and neighbour discovery by packet sockets.</summary>
internal sealed class LinuxAnnouncer(LinuxLinks links, IAddresses ownAddresses, ISettings settings) : IAnnouncer, IDisposable
{
    public static readonly PhysicalAddress Broadcast = new([0xff, 0xff, 0xff, 0xff, 0xff, 0xff]);
    public static readonly PhysicalAddress Zero = new(new byte[6]);
    private static readonly PhysicalAddress AllNodes = NeighbourPacket.MulticastHardware(NeighbourPacket.AllNodesGroup);
    private static readonly ILookup<IPAddress, PhysicalAddress> NoAnswers = Array.Empty<IPAddress>().ToLookup(a => a, _ => Zero);

    private readonly Lock _lock = new();
    private PacketSocket? _sender;

    public void Announce(string interfaceName, IReadOnlyList<IPAddress> addresses, Func<IPAddress, bool> allowed)
    {
        if (addresses.Count == 0)
            return;
        var asked = $"announce {addresses[0]} on {interfaceName}";
        var link = links.Find(interfaceName, asked);
        if (!HasNeighbours(link))
            return;
        var (socket, discovery) = (Sender(asked), DiscoveryOf(link, addresses));
        foreach (var address in addresses)
        {
            if (IsIPv6(address))
                Send(address, NeighbourPacket.EtherType, NeighbourPacket.Advertise(link.HardwareAddress, address, discovery), AllNodes);
            else
                Send(address, ArpPacket.EtherType,
                    ArpPacket.Write(ArpPacket.Request, link.HardwareAddress, address, Zero, address), Broadcast);
        }

        // RFC 5227 §3: some hosts learn from a request only, some from a reply only. Most learn from the request, so those went first.
        // A reply is gratuitous only if it names the same hardware address twice (arp_is_garp in net/ipv4/arp.c).
        foreach (var address in addresses)
        {
            if (!IsIPv6(address))
                Send(address, ArpPacket.EtherType,
                    ArpPacket.Write(ArpPacket.Reply, link.HardwareAddress, address, link.HardwareAddress, address), Broadcast);
        }

        void Send(IPAddress address, ushort etherType, byte[] packet, PhysicalAddress to)
        {
            if (allowed(address))
                socket.Send(link.Index, etherType, packet, to, asked);
        }
    }

    public ILookup<IPAddress, PhysicalAddress> WhoHas(string interfaceName, IReadOnlyList<IPAddress> addresses, TimeSpan wait) =>
        Ask(interfaceName, addresses, wait, inUse: false);

    public ILookup<IPAddress, PhysicalAddress> LookUp(string interfaceName, IReadOnlyList<IPAddress> addresses, TimeSpan wait) =>
        Ask(interfaceName, addresses, wait, inUse: true);

    public void Dispose() => _sender?.Dispose();

    private ILookup<IPAddress, PhysicalAddress> Ask(string interfaceName, IReadOnlyList<IPAddress> addresses, TimeSpan wait, bool inUse)
    {
        if (addresses.Count == 0)
            return NoAnswers;
        var asked = $"ask who has {addresses[0]} on {interfaceName}";
        var on = links.Find(interfaceName, asked);
        if (!HasNeighbours(on))
            return NoAnswers;
        using var question = new NeighbourQuestion(on, DiscoveryOf(on, addresses), addresses, asked)
        {
            Source = inUse && addresses.Any(IsIPv6) ? LinkLocalOf(on) : null,
        };
        var claims = question.Ask(wait);
        // A packet socket hears what this host sends, and with arp_ignore=0 its other interfaces on the same switch answer too.
        var own = claims.Count > 0 ? links.List() : [];
        var (byHardware, local) = (own.ToLookup(link => link.HardwareAddress), (HashSet<IPAddress>?)null);
        return claims.Where(claim => byHardware[claim.Hardware].All(link => inUse && link.Lower == on.Index && !IsLocal(claim.Address)))
            .ToLookup(claim => claim.Address, claim => claim.Hardware);

        bool IsLocal(IPAddress address) => (local ??= [.. ownAddresses.List().Select(a => a.Address)]).Contains(address);
    }

    /// <summary>The oldest permanent one, because a VIP may be link-local too.</summary>
    private IPAddress? LinkLocalOf(Link link) => ownAddresses.ListWithLifetimes()
        .LastOrDefault(a => a is { Lifetime: null, Address.Address.IsIPv6LinkLocal: true } && a.Address.Interface == link.Name)
        .Address?.Address;

    // Kept open: closing one waits for an RCU grace period (net/packet/af_packet.c, packet_release), ten milliseconds that each further address would wait too.
    private PacketSocket Sender(string asked)
    {
        lock (_lock)
            return _sender ??= new PacketSocket(asked);
    }

    private DiscoverySettings DiscoveryOf(Link link, IReadOnlyList<IPAddress> addresses) =>
        addresses.Any(IsIPv6) ? DiscoverySettings.Read(settings, link.Name) : default;

    /// <summary>The host sends no ARP where that is switched off, and these packets have room only for an Ethernet address.</summary>
    private static bool HasNeighbours(Link link) => !link.NoArp && link.HardwareAddress.GetAddressBytes().Length == 6;

    private static bool IsIPv6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;
}
