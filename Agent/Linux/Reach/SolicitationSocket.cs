using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Announce;

namespace ClusterPortal.Agent.Linux.Reach;

/// <summary>
/// Address resolution (RFC 4861 §7.2.2) without an entry in this host's neighbour table. The kernel adds the link-local source, so no
/// host takes the solicitation for duplicate address detection. A packet socket would get a copy of all IPv6 traffic.
/// </summary>
internal sealed class SolicitationSocket : IDisposable
{
    private const byte Solicitation = 135;
    private const byte Advertisement = 136;
    private const byte Solicited = 0x40;
    private const int TargetAt = 8;
    private const int OptionAt = 24;

    private readonly Socket _socket;
    private readonly byte[] _buffer = new byte[256];

    /// <exception cref="KernelException">No CAP_NET_RAW, or no IPv6.</exception>
    public SolicitationSocket()
    {
        try
        {
            _socket = new Socket(AddressFamily.InterNetworkV6, SocketType.Raw, ProtocolType.IcmpV6) { Blocking = false };
            _socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.MulticastTimeToLive, 255); // §7.1.1
            _socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.MulticastLoopback, false);
            Span<byte> blocked = stackalloc byte[32]; // struct icmp6_filter
            blocked.Fill(0xff);
            blocked[Advertisement / 8] ^= 1 << (Advertisement % 8);
            _socket.SetRawSocketOption(58, 1, blocked); // SOL_ICMPV6, ICMPV6_FILTER
        }
        catch (SocketException e)
        {
            _socket?.Dispose();
            throw new KernelException("open a raw ICMPv6 socket", e.NativeErrorCode);
        }
    }

    public SafeHandle Handle => _socket.SafeHandle;

    public void Send(Link link, IPAddress target)
    {
        byte[] message = [Solicitation, 0, 0, 0, 0, 0, 0, 0, .. target.GetAddressBytes(), 1, 1, .. link.HardwareAddress.GetAddressBytes()];
        try
        {
            _socket.SendTo(message, new IPEndPoint(new IPAddress(NeighbourPacket.SolicitedNode(target).GetAddressBytes(), link.Index), 0));
        }
        catch (SocketException e)
        {
            throw new KernelException($"ask who has {target} on {link.Name}", e.NativeErrorCode);
        }
    }

    /// <summary>False: nothing has arrived.</summary>
    /// <param name="target">Null: the packet answers no solicitation.</param>
    public bool TryReceive(out IPAddress? target)
    {
        var length = _socket.Receive(_buffer, SocketFlags.None, out var error);
        target = length >= OptionAt && _buffer[0] == Advertisement && (_buffer[4] & Solicited) != 0
            ? new IPAddress(_buffer.AsSpan(TargetAt, 16))
            : null;
        return error != SocketError.WouldBlock;
    }

    public void Dispose() => _socket.Dispose();
}
