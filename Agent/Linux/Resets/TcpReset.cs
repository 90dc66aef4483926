using System.Buffers.Binary;
using System.Net;
using ClusterPortal.Agent.Linux.Announce;

namespace ClusterPortal.Agent.Linux.Resets;

/// <summary>The reset that answers a segment of an unknown connection (RFC 9293 §3.10.7.1).</summary>
/// <param name="Local">Where the segment was going.</param>
internal sealed record TcpReset(IPEndPoint Local, ushort EtherType, byte[] Packet)
{
    private const byte Tcp = 6, HeaderLength = 20, HopLimit = 64;
    private const byte Syn = 0x02, Reset = 0x04, Ack = 0x10;

    /// <summary>Null for all but the segments of an open connection, and for fragments and IPv6 extension headers.</summary>
    /// <param name="packet">From its IP header on.</param>
    public static TcpReset? For(ReadOnlySpan<byte> packet)
    {
        if (packet.Length < 2 * HeaderLength || packet[0] >> 4 is not (4 or 6))
            return null;
        var isIpv6 = packet[0] >> 4 == 6;
        var (sourceAt, size, tcpAt) = isIpv6 ? (8, 16, 40) : (12, 4, 4 * (packet[0] & 0xf));
        var isTcp = isIpv6 ? packet[6] == Tcp : packet[9] == Tcp && (BinaryPrimitives.ReadUInt16BigEndian(packet[6..]) & 0x3fff) == 0;
        if (!isTcp || tcpAt < HeaderLength || packet.Length < tcpAt + HeaderLength || (packet[tcpAt + 13] & (Syn | Reset | Ack)) != Ack)
            return null;
        var segment = packet[tcpAt..];
        byte[] addresses = [.. packet.Slice(sourceAt + size, size), .. packet.Slice(sourceAt, size)];
        byte[] tcp = [.. segment[2..4], .. segment[..2], .. segment[8..12], 0, 0, 0, 0, 0x50, Reset, 0, 0, 0, 0, 0, 0];
        BinaryPrimitives.WriteUInt16BigEndian(tcp.AsSpan(16), InternetChecksum.Of([.. addresses, 0, Tcp, 0, HeaderLength, .. tcp]));
        var local = new IPEndPoint(new IPAddress(addresses.AsSpan(0, size)), BinaryPrimitives.ReadUInt16BigEndian(tcp));
        if (isIpv6)
            return new(local, 0x86dd, [0x60, 0, 0, 0, 0, HeaderLength, Tcp, HopLimit, .. addresses, .. tcp]);
        byte[] ip = [0x45, 0, 0, 2 * HeaderLength, 0, 0, 0x40, 0, HopLimit, Tcp, 0, 0, .. addresses];
        BinaryPrimitives.WriteUInt16BigEndian(ip.AsSpan(10), InternetChecksum.Of(ip));
        return new(local, 0x0800, [.. ip, .. tcp]);
    }
}
