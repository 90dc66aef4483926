using System.Buffers.Binary;
using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Linux.Netlink;

/// <summary>The messages about TCP sockets (sock_diag(7)).</summary>
internal static class SocketMessage
{
    public const int Protocol = 4; // NETLINK_SOCK_DIAG
    public const ushort ByFamily = 20, Destroy = 21; // linux/sock_diag.h
    public const byte IPv4 = 2, IPv6 = 10, Tcp = 6;

    /// <summary>ESTABLISHED, SYN_RECV, FIN_WAIT1 and CLOSE_WAIT: the peer may still wait for data.</summary>
    public const uint OpenStates = (1 << 1) | (1 << 3) | (1 << 4) | (1 << 8);

    /// <summary>struct inet_diag_sockid: the local and the remote port, both addresses, the interface and a cookie.</summary>
    [InlineArray(48)]
    internal struct SocketId
    {
        private byte _first;
    }

    /// <summary>struct inet_diag_req_v2.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct Request
    {
        public byte Family, Protocol, Extensions, Padding;
        public uint States;
        public SocketId Id;
    }

    /// <summary>struct inet_diag_msg.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct Answer
    {
        public byte Family, State, Timer, Retransmissions;
        public SocketId Id;
        public uint Expires, ReadQueue, WriteQueue, User, Inode;

        public readonly IPEndPoint Local => End(port: 0, address: 4);

        public readonly IPEndPoint Remote => End(port: 2, address: 20);

        private readonly IPEndPoint End(int port, int address)
        {
            ReadOnlySpan<byte> id = Id;
            var host = new IPAddress(id.Slice(address, Family == IPv6 ? 16 : 4));
            return new(host.IsIPv4MappedToIPv6 ? host.MapToIPv4() : host, BinaryPrimitives.ReadUInt16BigEndian(id[port..]));
        }
    }
}
