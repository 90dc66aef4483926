using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Turns the lines of the connection table into sync entries. A line has neither the forwarding method nor the firewall mark, so both
/// come from its service.
/// </summary>
/// <param name="table">The whole table: a connection of a service that is not sent must not be taken for one of a firewall mark.</param>
/// <param name="isSent">Whether the connections of a service are wanted.</param>
internal sealed class SyncEntries(IpvsTable table, Func<IpvsServiceKey, bool> isSent)
{
    // linux/ip_vs.h
    private const uint Masq = 0, Tunnel = 2, Route = 3, NoOutput = 0x80, Inactive = 0x100, Template = 0x1000;
    private const int FtpPort = 21;

    private readonly Dictionary<IpvsServiceKey, IpvsServiceEntry> _services = table.Services.ToDictionary(s => s.Service.Key);
    private readonly ILookup<IPAddress, IpvsServiceEntry> _marksByServer = table.Services.Where(s => s.Service.Key.Address is null)
        .SelectMany(s => s.Destinations, (s, d) => (Service: s, d.Key.Address)).ToLookup(pair => pair.Address, pair => pair.Service);

    /// <summary>Nothing for a closed connection, and for those whose hidden state only the kernel can send (SIP, FTP with NAT).</summary>
    public IEnumerable<SyncEntry> Of(IpvsConnection connection)
    {
        var isTemplate = connection.Client.Port == 0;
        if (connection.Engine is not null || connection.Client.AddressFamily != connection.Destination.AddressFamily
            || State(connection, isTemplate) is not var (state, active)
            || ServiceOf(connection) is not { } service || !isSent(service.Service.Key) || ServerOf(service, connection) is not { } server)
            yield break;
        var flags = server.Forwarding switch
        {
            IpvsForwarding.Masq => Masq,
            IpvsForwarding.Tunnel => Tunnel | NoOutput,
            _ => Route | NoOutput,
        };
        if (flags == Masq && connection.Virtual.Port == FtpPort)
            yield break;
        var protocol = connection.Protocol switch { "TCP" => 6, "UDP" => 17, "SCTP" => 132, _ => 0 };
        var mark = service.Service.Key.Fwmark;
        var entry = new SyncEntry(connection, (byte)protocol, flags, state, mark, Math.Max(1, connection.Expires));
        if (isTemplate)
        {
            // The receiver renews a template by the timeout that it was sent.
            if (service.Service.PersistenceTimeout > 0)
                yield return entry with { Flags = flags | Template | Inactive, TimeoutSeconds = service.Service.PersistenceTimeout };
            yield break;
        }

        // The receiver replaces an entry that names another server only by an active one, and a UDP flow is never active.
        if (active || connection.Protocol == "UDP")
            yield return entry;
        if (!active)
            yield return entry with { Flags = flags | Inactive };
    }

    /// <summary>The numbers are those of include/net/ip_vs.h.</summary>
    private static (ushort Number, bool Active)? State(IpvsConnection connection, bool isTemplate) =>
        (isTemplate ? "template" : connection.Protocol, connection.State) switch
        {
            ("template", "NONE") or ("UDP", "UDP") => (0, false),
            ("template", "ASSURED") => (1, false),
            ("TCP", "ESTABLISHED") => (1, true),
            ("TCP", "SYN_RECV") => (3, true),
            ("TCP", "FIN_WAIT") => (4, false),
            ("TCP", "CLOSE_WAIT") => (7, false),
            ("SCTP", "ESTABLISHED") => (8, true),
            _ => null,
        };

    private static IpvsDestination? ServerOf(IpvsServiceEntry service, IpvsConnection connection) => service.Destinations
        .Where(d => d.Key.Address.Equals(connection.Destination.Address)).MaxBy(d => d.Key.Port == connection.Destination.Port);

    private IpvsServiceEntry? ServiceOf(IpvsConnection connection)
    {
        var (address, port) = (connection.Virtual.Address, (ushort)connection.Virtual.Port);
        var ipv6 = address.AddressFamily is AddressFamily.InterNetworkV6;
        if (connection.Protocol == "IP") // the template of a firewall mark has the mark in place of the address
            return Find(new(IpvsProtocol.Tcp, null, 0, BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes()), ipv6));
        if (connection.Client.Port == 0 && port == ushort.MaxValue) // a template that the kernel has invalidated
            return null;
        var protocol = connection.Protocol switch { "UDP" => IpvsProtocol.Udp, "SCTP" => IpvsProtocol.Sctp, _ => IpvsProtocol.Tcp };
        var key = new IpvsServiceKey(protocol, address, port, 0, ipv6);
        return Find(key) ?? Find(key with { Port = 0 })
            ?? _marksByServer[connection.Destination.Address].MaxBy(marked => isSent(marked.Service.Key))
            ?? (Find(key with { Port = FtpPort }) is { } ftp && ServerOf(ftp, connection)?.Forwarding != IpvsForwarding.Masq ? ftp : null);
    }

    private IpvsServiceEntry? Find(IpvsServiceKey key) => _services.GetValueOrDefault(key);
}
