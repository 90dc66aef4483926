using System.Buffers.Binary;
using System.Net;
using System.Net.NetworkInformation;

namespace ClusterPortal.Tests.Support;

/// <summary>An Ethernet frame with an ICMP echo request for IPv4 (RFC 792), to one host whatever address it asks for.</summary>
public static class EchoFrame
{
    public const ushort EtherType = 0x0800;

    private const int Length = 42; // 14 bytes of Ethernet, 20 of IPv4, 8 of ICMP
    private const byte Icmp = 1;
    private const byte Request = 8;

    public static byte[] Ask(PhysicalAddress from, PhysicalAddress to, IPAddress own, IPAddress wanted, ushort question)
    {
        var frame = new byte[Length];
        to.GetAddressBytes().CopyTo(frame, 0);
        from.GetAddressBytes().CopyTo(frame, 6);
        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(12), EtherType);
        var ip = frame.AsSpan(14, 20);
        ip[0] = 0x45; // version 4, five words
        BinaryPrimitives.WriteUInt16BigEndian(ip[2..], Length - 14);
        ip[8] = 64; // hops
        ip[9] = Icmp;
        own.TryWriteBytes(ip[12..], out _);
        wanted.TryWriteBytes(ip[16..], out _);
        BinaryPrimitives.WriteUInt16BigEndian(ip[10..], Checksum(ip));
        var icmp = frame.AsSpan(34);
        icmp[0] = Request;
        BinaryPrimitives.WriteUInt16BigEndian(icmp[4..], question);
        BinaryPrimitives.WriteUInt16BigEndian(icmp[2..], Checksum(icmp));
        return frame;
    }

    /// <summary>The MAC of who answers this question in the address's name; null for all else.</summary>
    public static PhysicalAddress? AnswerFor(ReadOnlySpan<byte> frame, IPAddress wanted, ushort question)
    {
        var isAnswer = frame.Length >= Length
            && BinaryPrimitives.ReadUInt16BigEndian(frame[12..]) == EtherType
            && frame[14] == 0x45 && frame[23] == Icmp && frame[34] == 0
            && new IPAddress(frame.Slice(26, 4)).Equals(wanted)
            && BinaryPrimitives.ReadUInt16BigEndian(frame[38..]) == question;
        return isAnswer ? new PhysicalAddress(frame.Slice(6, 6).ToArray()) : null;
    }

    /// <summary>RFC 1071.</summary>
    private static ushort Checksum(ReadOnlySpan<byte> bytes)
    {
        uint sum = 0;
        for (var i = 0; i < bytes.Length; i += 2)
            sum += BinaryPrimitives.ReadUInt16BigEndian(bytes[i..]);
        while (sum > ushort.MaxValue)
            sum = (sum & ushort.MaxValue) + (sum >> 16);
        return (ushort)~sum;
    }
}
