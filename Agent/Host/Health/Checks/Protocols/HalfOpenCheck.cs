using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>
/// A connect check that this host's own IPVS table cannot take: it sends a SYN through a raw socket and waits for the SYN-ACK, which the
/// kernel then answers with a reset. IPVS leaves only IPv4 sockets with IP_NODEFRAG alone (ip_vs_in_hook in ip_vs_core.c).
/// </summary>
internal static class HalfOpenCheck
{
    private const int NoDefragmentation = 22; // linux/in.h IP_NODEFRAG
    private const int HeaderLength = 20;
    private const byte Syn = 0x02;
    private const byte Reset = 0x04;
    private const byte Ack = 0x10;

    public static async Task<Sentence> RunAsync(Attempt attempt)
    {
        var server = attempt.Target.Server;
        using var raw = new Socket(AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Tcp);
        using var reserved = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        raw.SetRawSocketOption((int)SocketOptionLevel.IP, NoDefragmentation, BitConverter.GetBytes(1));
        await raw.ConnectAsync(server, attempt.Deadline); // selects the source address, and only the server's packets
        reserved.Bind(new IPEndPoint(((IPEndPoint)raw.LocalEndPoint!).Address, 0));
        var syn = SynOf((IPEndPoint)reserved.LocalEndPoint!, server);
        await raw.SendAsync(syn, attempt.Deadline);
        var packet = new byte[128];
        while (true)
        {
            var length = await raw.ReceiveAsync(packet, attempt.Deadline);
            switch (FlagsOfReply(syn, packet.AsSpan(0, length)))
            {
                case Syn | Ack:
                    return CheckOutcome.Connected;
                case Reset | Ack:
                    throw new SocketException((int)SocketError.ConnectionRefused);
            }
        }
    }

    private static byte[] SynOf(IPEndPoint from, IPEndPoint to)
    {
        var syn = new byte[HeaderLength];
        BinaryPrimitives.WriteUInt16BigEndian(syn, (ushort)from.Port);
        BinaryPrimitives.WriteUInt16BigEndian(syn.AsSpan(2), (ushort)to.Port);
        RandomNumberGenerator.Fill(syn.AsSpan(4, 4));
        (syn[12], syn[13], syn[14]) = ((HeaderLength / 4) << 4, Syn, 0xff); // data offset, flags, window
        byte[] summed =
            [.. from.Address.GetAddressBytes(), .. to.Address.GetAddressBytes(), 0, (byte)ProtocolType.Tcp, 0, HeaderLength, .. syn];
        var sum = summed.Chunk(2).Sum(word => BinaryPrimitives.ReadUInt16BigEndian(word));
        BinaryPrimitives.WriteUInt16BigEndian(syn.AsSpan(16), (ushort)((0xffff - (sum % 0xffff)) % 0xffff));
        return syn;
    }

    /// <summary>0: the IP packet does not answer this SYN.</summary>
    private static int FlagsOfReply(ReadOnlySpan<byte> syn, ReadOnlySpan<byte> packet)
    {
        var tcp = packet[((packet[0] & 0x0f) * 4)..];
        return tcp.Length >= HeaderLength && tcp[..2].SequenceEqual(syn[2..4]) && tcp[2..4].SequenceEqual(syn[..2])
            && BinaryPrimitives.ReadUInt32BigEndian(tcp[8..]) == unchecked(BinaryPrimitives.ReadUInt32BigEndian(syn[4..]) + 1)
            ? tcp[13] & (Syn | Reset | Ack)
            : 0;
    }
}
