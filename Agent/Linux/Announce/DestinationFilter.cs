using System.Buffers.Binary;
using System.Net;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Announce;

/// <summary>Classic BPF for a packet socket: frames for this host whose destination ends with the last four bytes of an address.</summary>
internal static class DestinationFilter
{
    /// <summary>The bytes that it keeps of each packet.</summary>
    public const int LongestHeaders = 80;

    /// <summary>With more addresses it passes all of the host's packets.</summary>
    private const int MostFiltered = 250;

    public static SocketFilterStep[] For(IReadOnlyCollection<IPAddress> addresses)
    {
        const ushort load = 0x20, jump = 0x05, jumpIfEqual = 0x15, finish = 0x06; // linux/bpf_common.h
        const uint etherType = 0xfffff000, packetType = etherType + 4; // SKF_AD_PROTOCOL, SKF_AD_PKTTYPE
        SocketFilterStep drop = new(finish, 0, 0, 0), keep = new(finish, 0, 0, LongestHeaders);
        var ends = addresses.Select(address => BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes().AsSpan(^4)));
        return
        [
            new(load, 0, 0, packetType), new(jumpIfEqual, 1, 0, 0), drop,
            new(load, 0, 0, etherType), new(jumpIfEqual, 0, 2, 0x0800), new(load, 0, 0, 16), new(jump, 0, 0, 3),
            new(jumpIfEqual, 1, 0, 0x86dd), drop, new(load, 0, 0, 36),
            .. addresses.Count > MostFiltered ? [keep] : ends.SelectMany(end => new[] { new(jumpIfEqual, 0, 1, end), keep }).Append(drop),
        ];
    }
}
