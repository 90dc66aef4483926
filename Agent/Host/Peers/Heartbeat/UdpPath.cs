using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux.Reach;
using ClusterPortal.Agent.Linux.Route;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>One heartbeat path's socket: unicast to each peer's address, one broadcast, or one multicast packet.</summary>
public sealed class UdpPath : IOpenPath
{
    private const int SolSocket = 1; // asm-generic/socket.h SOL_SOCKET
    private const int SoBindToDevice = 25; // asm-generic/socket.h SO_BINDTODEVICE, socket(7)
    private const int SoSendBufferForce = 32; // asm-generic/socket.h SO_SNDBUFFORCE
    private const int SoReceiveBufferForce = 33; // asm-generic/socket.h SO_RCVBUFFORCE
    private const int FirstUnprivilegedPort = 1024;
    private const int LargeBuffer = 4 * 1024 * 1024;

    private readonly SocketAddress[] _targets;
    private readonly SocketAddress _from;
    private readonly bool _isUnicast;
    private bool _enlarged;
    private List<string> _peers = [];

    private UdpPath(Socket socket, IReadOnlyList<IPEndPoint> targets, bool isUnicast)
    {
        (Socket, _isUnicast) = (socket, isUnicast);
        _targets = [.. targets.Select(t => t.Serialize())];
        _from = new SocketAddress(socket.AddressFamily);
    }

    public Socket Socket { get; }

    public SafeHandle Handle => Socket.SafeHandle;

    public int TargetCount => _targets.Length;

    /// <value>The last datagram came from a socket that <see cref="Send"/> does not reach.</value>
    public bool SenderIsNoPeer => _isUnicast && !Array.Exists(_targets, _from.Equals);

    /// <value>The peer from whose unicast address and port the last datagram came; null: none.</value>
    public string? Sender => _peers.ElementAtOrDefault(Array.IndexOf(_targets, _from));

    public bool HasMore => Socket.Available > 0;

    public Instant FlushAt => Instant.Never;

    /// <exception cref="SocketException">The interface or the address is missing, or the port is taken.</exception>
    public static UdpPath Open(HeartbeatPath declared, string node, IReadOnlyList<Node> nodes)
    {
        if (declared.Interface is { } name && InterfaceIndex.Of(name) == 0)
            throw new SocketException((int)SocketError.AddressNotAvailable, Sentence.Text($"there is no interface {name}"));
        return declared.Kind switch
        {
            PathKind.Unicast => OpenUnicast(declared, node, nodes),
            PathKind.Broadcast when declared.Network is { } network =>
                OpenBroadcast(declared with { Interface = PathNetwork.InterfaceOf(network) }),
            PathKind.Broadcast => OpenBroadcast(declared),
            PathKind.Multicast => OpenMulticast(declared),
            _ => throw new NotSupportedException($"A {declared.Kind} path is not a UDP path."),
        };
    }

    public int Send(ReadOnlySpan<byte> packet)
    {
        var refused = 0;
        foreach (var target in _targets)
        {
            try
            {
                Socket.SendTo(packet, SocketFlags.None, target);
            }
            catch (SocketException)
            {
                refused++;
            }
        }

        return refused;
    }

    /// <summary>
    /// For heartbeats in pieces. The default of 208 kB holds about ninety, and what waits for the ARP answer of one dead peer can fill it.
    /// </summary>
    public void EnlargeBuffers()
    {
        if (_enlarged)
            return;
        _enlarged = true;
        try
        {
            Socket.SetRawSocketOption(SolSocket, SoSendBufferForce, BitConverter.GetBytes(LargeBuffer));
            Socket.SetRawSocketOption(SolSocket, SoReceiveBufferForce, BitConverter.GetBytes(LargeBuffer));
        }
        catch (SocketException)
        {
            // Without CAP_NET_ADMIN the kernel grants up to net.core.wmem_max and rmem_max.
            (Socket.SendBufferSize, Socket.ReceiveBufferSize) = (LargeBuffer, LargeBuffer);
        }
    }

    /// <summary>The sockets of a broadcast or multicast path receive nothing that is sent to their host alone.</summary>
    public void Answer(ReadOnlySpan<byte> packet)
    {
        try
        {
            Socket.SendTo(packet, SocketFlags.None, _isUnicast ? _from : _targets[0]);
        }
        catch (SocketException)
        {
            // Its next heartbeat is answered again.
        }
    }

    public void Confirm(string peer)
    {
        if (_peers.IndexOf(peer) is >= 0 and var index)
            NeighbourEntry.Confirm(Handle, _targets[index]);
    }

    public int Receive(Span<byte> buffer)
    {
        try
        {
            var length = Socket.ReceiveFrom(buffer, SocketFlags.None, _from);
            return length == buffer.Length ? Reception.TooLong : length;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode == SocketError.MessageSize ? Reception.TooLong : Reception.Nothing;
        }
    }

    public void Flush()
    {
    }

    public void Dispose() => Socket.Dispose();

    private static UdpPath OpenUnicast(HeartbeatPath declared, string node, IReadOnlyList<Node> nodes)
    {
        var own = AddressOf(nodes.FirstOrDefault(n => n.Name == node), declared.Name)
            ?? throw new SocketException((int)SocketError.AddressNotAvailable, Sentence.Text($"{node} has no address on path {declared.Name}"));
        var targets = new List<(string Peer, IPEndPoint At)>();
        foreach (var peer in nodes)
        {
            if (peer.Name != node && AddressOf(peer, declared.Name) is { } address && address.AddressFamily == own.AddressFamily)
                targets.Add((peer.Name, new IPEndPoint(address, declared.Port)));
        }

        // A socket reaches a VRF only when it is bound to the VRF's device or to one of its interfaces.
        var placed = declared with { Interface = declared.Interface ?? Vrfs.Of(own) };
        var path = Build(placed, own.AddressFamily, targets.ConvertAll(t => t.At), socket => Bind(socket, new(own, declared.Port)));
        path._peers = targets.ConvertAll(target => target.Peer);
        return path;
    }

    private static void Bind(Socket socket, IPEndPoint own)
    {
        try
        {
            socket.Bind(own);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            throw new SocketException((int)e.SocketErrorCode, Sentence.Text($"the address {own.Address} is not usable on any interface"));
        }
    }

    private static UdpPath OpenBroadcast(HeartbeatPath declared)
    {
        var everyone = new IPEndPoint(IPAddress.Broadcast, declared.Port);
        return Build(declared, AddressFamily.InterNetwork, [everyone], socket =>
        {
            socket.EnableBroadcast = true;
            // Only broadcasts arrive at a socket bound to the broadcast address: a unicast path may use the same port.
            socket.Bind(everyone);
        });
    }

    private static UdpPath OpenMulticast(HeartbeatPath declared)
    {
        var group = IPAddress.Parse(declared.MulticastGroup ?? "");
        var index = InterfaceIndex.Of(declared.Interface!);
        if (group.IsIPv6LinkLocal || group.IsIPv6Multicast)
            group.ScopeId = index;
        return Build(declared, group.AddressFamily, [new IPEndPoint(group, declared.Port)], socket =>
        {
            // Linux delivers to a socket bound to the group only what is sent to the group.
            socket.Bind(new IPEndPoint(group, declared.Port));
            var (level, membership, outgoing) = group.AddressFamily == AddressFamily.InterNetwork
                ? (SocketOptionLevel.IP, (object)new MulticastOption(group, index), IPAddress.HostToNetworkOrder(index))
                : (SocketOptionLevel.IPv6, new IPv6MulticastOption(group, index), index);
            socket.SetSocketOption(level, SocketOptionName.AddMembership, membership);
            socket.SetSocketOption(level, SocketOptionName.MulticastInterface, outgoing);
            socket.SetSocketOption(level, SocketOptionName.MulticastTimeToLive, declared.Ttl);
            socket.SetSocketOption(level, SocketOptionName.MulticastLoopback, false);
        });
    }

    private static UdpPath Build(HeartbeatPath declared, AddressFamily family, IReadOnlyList<IPEndPoint> targets, Action<Socket> bind)
    {
        var socket = new Socket(family, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            socket.Blocking = false;
            if (declared.Interface is { } name)
                socket.SetRawSocketOption(SolSocket, SoBindToDevice, Encoding.ASCII.GetBytes(name + "\0"));
            bind(socket);
            return new UdpPath(socket, targets, declared.Kind == PathKind.Unicast);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AccessDenied && declared.Port < FirstUnprivilegedPort)
        {
            socket.Dispose();
            throw new SocketException((int)e.SocketErrorCode,
                Sentence.Text($"UDP port {declared.Port} needs CAP_NET_BIND_SERVICE: grant it to the agent, or use a port above 1023"));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static IPAddress? AddressOf(Node? node, string path) =>
        node?.Addresses.FirstOrDefault(a => a.Path == path) is { } found && IPAddress.TryParse(found.Address, out var address) ? address : null;
}
