using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Linux.Announce;

/// <summary>A packet in which a host says that an address is its own.</summary>
internal sealed record NeighbourClaim(IPAddress Address, PhysicalAddress Hardware);

/// <summary>Asks on one link who has some addresses, and collects the answers.</summary>
internal sealed class NeighbourQuestion(Link link, DiscoverySettings discovery, IReadOnlyList<IPAddress> addresses, string asked)
    : IDisposable
{
    /// <summary>Questions go out in groups with a pause between them, so that the answers fit into the socket's buffer.</summary>
    private const int GroupLength = 32;

    private const int MostClaims = 4_096;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly EventLoopWaiter _waiter = new(capacity: 2);
    private readonly Dictionary<AddressFamily, (PacketSocket Socket, int Number)> _sockets = [];
    private readonly HashSet<IPAddress> _wanted = [.. addresses];
    private readonly HashSet<NeighbourClaim> _claims = [];
    private readonly byte[] _buffer = new byte[2048];

    /// <value>Of neighbour solicitations; null: the unspecified address.</value>
    public IPAddress? Source { get; init; }

    /// <param name="wait">For answers, after the last question.</param>
    public IReadOnlySet<NeighbourClaim> Ask(TimeSpan wait)
    {
        for (var i = 0; i < addresses.Count; i++)
        {
            if (i > 0 && i % GroupLength == 0)
                Collect(Pause);
            Send(addresses[i]);
        }

        Collect(wait);
        return _claims;
    }

    public void Dispose()
    {
        _waiter.Dispose();
        foreach (var (socket, _) in _sockets.Values)
            socket.Dispose();
    }

    private void Send(IPAddress address)
    {
        var ipv6 = address.AddressFamily == AddressFamily.InterNetworkV6;
        var etherType = ipv6 ? NeighbourPacket.EtherType : ArpPacket.EtherType;
        if (!_sockets.TryGetValue(address.AddressFamily, out var open))
        {
            var socket = new PacketSocket(asked);
            _sockets[address.AddressFamily] = open = (socket, _waiter.Add(socket.Handle));
            socket.Listen(link.Index, etherType, asked);
        }

        var packet = !ipv6 ? ArpPacket.Write(ArpPacket.Request, link.HardwareAddress, IPAddress.Any, LinuxAnnouncer.Zero, address)
            : Source is null ? NeighbourPacket.Solicit(address, discovery)
            : NeighbourPacket.Solicit(link.HardwareAddress, Source, address, discovery);
        var to = ipv6 ? NeighbourPacket.MulticastHardware(NeighbourPacket.SolicitedNode(address)) : LinuxAnnouncer.Broadcast;
        open.Socket.Send(link.Index, etherType, packet, to, asked);
    }

    private void Collect(TimeSpan wait)
    {
        var deadline = BootClock.Ticks + wait.Ticks;
        bool over;
        do
        {
            // Also after the deadline: a thread that got no CPU during the wait finds the answers queued.
            over = _waiter.Wait(deadline).HasFlag(WaitEnd.Deadline);
            foreach (var (family, (socket, number)) in _sockets)
            {
                if (over || _waiter.IsReady(number))
                    Receive(family, socket);
            }
        }
        while (!over);
    }

    private void Receive(AddressFamily family, PacketSocket socket)
    {
        for (var i = 0; i < MostClaims && socket.Receive(_buffer, out var from, asked) is > 0 and var length; i++)
        {
            var packet = _buffer.AsSpan(0, length);
            var claim = family == AddressFamily.InterNetworkV6 ? NeighbourPacket.ClaimOf(packet, from) : ArpPacket.ClaimOf(packet);
            if (claim is not null && _wanted.Contains(claim.Address) && _claims.Count < MostClaims)
                _claims.Add(claim);
        }
    }
}
