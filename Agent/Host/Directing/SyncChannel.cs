using System.Net;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>The multicast group of the kernel's sync daemons, which the agent joins beside them.</summary>
internal sealed class SyncChannel : IDisposable
{
    private const int DefaultPort = 8848;
    private const int SolSocket = 1, SoBindToDevice = 25; // asm-generic/socket.h

    /// <summary>Fits every link that carries IPv6. A backup daemon cannot receive more than its own maximum.</summary>
    private const int LongestMessage = 1_200;

    private static readonly IPAddress DefaultGroup = IPAddress.Parse("224.0.0.81");

    private readonly IPEndPoint _group;
    private readonly Socket _receiver;
    private readonly Socket _sender; // with a port of its own, so that a receiver can count its messages
    private readonly Socket _localSender;

    /// <exception cref="SocketException">The interface cannot join the group.</exception>
    public SyncChannel(IpvsSyncDaemon daemon, int interfaceIndex)
    {
        var address = daemon.Group ?? DefaultGroup;
        _group = new IPEndPoint(address, daemon.Port == 0 ? DefaultPort : daemon.Port);
        (SyncId, MaxLength) = (daemon.SyncId, daemon.MaxLength == 0 ? LongestMessage : Math.Min(daemon.MaxLength, LongestMessage));
        _receiver = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            _sender = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { SendTimeout = 1_000 };
            _localSender = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { SendTimeout = 1_000 };
            var ipv6 = address.AddressFamily is AddressFamily.InterNetworkV6;
            var level = ipv6 ? SocketOptionLevel.IPv6 : SocketOptionLevel.IP;
            foreach (var socket in (Socket[])[_receiver, _sender, _localSender])
                socket.SetRawSocketOption(SolSocket, SoBindToDevice, Encoding.UTF8.GetBytes(daemon.Interface + '\0'));
            _sender.SetSocketOption(level, SocketOptionName.MulticastLoopback, false);
            _sender.SetSocketOption(level, SocketOptionName.MulticastTimeToLive, Math.Max(1, daemon.Ttl));
            _localSender.SetSocketOption(level, SocketOptionName.MulticastTimeToLive, 0);
            _receiver.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            _receiver.Bind(_group);
            _receiver.SetSocketOption(level, SocketOptionName.AddMembership,
                ipv6 ? new IPv6MulticastOption(address, interfaceIndex) : new MulticastOption(address, interfaceIndex));
        }
        catch (SocketException)
        {
            _receiver.Dispose();
            _sender?.Dispose();
            _localSender?.Dispose();
            throw;
        }
    }

    public int SyncId { get; }

    public int MaxLength { get; }

    public void Send(byte[] message) => _sender.SendTo(message, _group);

    /// <summary>Only to this host's backup daemon: with a time to live of 0 the message does not leave the host.</summary>
    public void SendLocally(byte[] message) => _localSender.SendTo(message, _group);

    /// <summary>Blocks until a message arrives or the channel is disposed.</summary>
    public (int Length, EndPoint From) Receive(byte[] buffer)
    {
        EndPoint from = _group;
        return (_receiver.ReceiveFrom(buffer, ref from), from);
    }

    public void Dispose()
    {
        _receiver.Dispose();
        _sender.Dispose();
        _localSender.Dispose();
    }
}
