using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Announce;

namespace ClusterPortal.Agent.Linux.Reach;

/// <summary>Notices packets for one IP address that a neighbour sends to this host's MAC address. For one thread.</summary>
public sealed class AddressTap : IDisposable
{
    /// <summary>More than the socket's buffer holds.</summary>
    private const int MostPackets = 2_000;

    private const string Asked = "listen for the clients of a former VIP";

    private readonly PacketSocket _socket = new(Asked);
    private readonly byte[] _address;
    private readonly int _destinationOffset;

    /// <exception cref="KernelException">No CAP_NET_RAW, or no such interface.</exception>
    public AddressTap(int interfaceIndex, IPAddress address)
    {
        const ushort ipv4 = 0x0800, ipv6 = 0x86dd;
        var isIpv6 = address.AddressFamily == AddressFamily.InterNetworkV6;
        _address = address.GetAddressBytes();
        _destinationOffset = isIpv6 ? 24 : 16;
        try
        {
            _socket.Filter(DestinationFilter.For([address]), Asked);
            _socket.Listen(interfaceIndex, isIpv6 ? ipv6 : ipv4, Asked);
        }
        catch (KernelException)
        {
            _socket.Dispose();
            throw;
        }
    }

    /// <summary>True: a packet has arrived since the last call.</summary>
    /// <exception cref="KernelException">The interface has gone down.</exception>
    public bool Drain()
    {
        Span<byte> headers = stackalloc byte[DestinationFilter.LongestHeaders];
        var hasArrived = false;
        for (var i = 0; i < MostPackets && _socket.Receive(headers, out _, Asked) is > 0 and var length; i++)
            hasArrived |= length > _destinationOffset && headers[_destinationOffset..length].StartsWith(_address);
        return hasArrived;
    }

    public void Dispose() => _socket.Dispose();
}
