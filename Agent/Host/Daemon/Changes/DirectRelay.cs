using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Changes;

/// <summary>Reaches the members on their unicast paths from a host that runs no agent yet.</summary>
internal sealed class DirectRelay : IDisposable
{
    private readonly Socket _socket = new(SocketType.Dgram, ProtocolType.Udp);
    private readonly ConcurrentDictionary<IPAddress, bool> _heartbeatSenders = new();
    private readonly Guid _cluster;
    private readonly SealKey[] _key;
    private readonly RelayClient _client;
    private readonly Task _receiver;

    /// <param name="local">Null: any free port.</param>
    /// <exception cref="SocketException">That address and port cannot be bound.</exception>
    public DirectRelay(Guid cluster, KeyRing keys, ClusterTopology topology, IPEndPoint? local = null)
    {
        _socket.Bind(local ?? new IPEndPoint(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, 0));
        (_cluster, Topology) = (cluster, topology);
        _key = [new(keys.SendWith, Convert.FromBase64String(keys.Keys.First(key => key.Id == keys.SendWith).Secret))];
        _client = new RelayClient(() => keys, Send, () => LeaseClock.Now);
        _receiver = Threads.Start("direct relay", Receive);
    }

    /// <value>It gives the members' addresses.</value>
    public ClusterTopology Topology { get; set; }

    public Members Members => new(_client.Ask);

    /// <summary>A packet of the cluster that answers no question has come from this address.</summary>
    public bool HasHeartbeatFrom(IPAddress address) => _heartbeatSenders.ContainsKey(address.MapToIPv6());

    public void Dispose()
    {
        _socket.Dispose();
        _receiver.Wait();
        _client.Dispose();
    }

    private void Send(RelayMessage message)
    {
        var packet = new byte[PacketSeal.MaxLength];
        var length = PacketSeal.Seal(message.ToBytes(), _cluster, _key[0], 0, 0, packet);
        var targets = from address in Topology.Nodes.First(node => node.Name == message.Node).Addresses
                      from path in Topology.Paths
                      where path.Name == address.Path && path.Kind == PathKind.Unicast
                      select new IPEndPoint(IPAddress.Parse(address.Address), path.Port);
        foreach (var target in targets)
        {
            try
            {
                _socket.SendTo(packet.AsSpan(0, length), target);
            }
            catch (SocketException)
            {
                // Another path may lead there. Otherwise the caller reports the silence.
            }
        }
    }

    private void Receive()
    {
        var packet = new byte[PacketSeal.MaxLength];
        try
        {
            var sender = _socket.LocalEndPoint!;
            while (true)
            {
                var length = _socket.ReceiveFrom(packet, ref sender);
                if (!PacketSeal.Open(packet.AsSpan(0, length), _cluster, _key, out var opened, out _))
                    continue;
                if (RelayMessage.Read(opened.Body) is { } reply)
                    _client.Take(reply);
                else
                    _heartbeatSenders[((IPEndPoint)sender).Address.MapToIPv6()] = true;
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The socket has been closed.
        }
    }
}
