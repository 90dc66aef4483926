using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Announce;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Linux.Ipvs;

/// <summary>What came back for a request through the table.</summary>
public enum ProbeAnswer
{
    /// <summary>SYN and ACK: the service took the connection.</summary>
    Accepted,

    /// <summary>RST: the packet arrived, and nobody listens.</summary>
    Refused,

    Silent,
}

/// <param name="From">Who sent it on the last stretch; null when nothing came.</param>
public sealed record ProbeResult(ProbeAnswer Answer, PhysicalAddress? From, TimeSpan Took)
{
    /// <value>The index of the interface on which the answer arrived; 0 when nothing came.</value>
    public int Interface { get; init; }
}

/// <summary>
/// Sends a TCP request to a virtual address through IPVS to one real server of choice: the kernel forwards it by a service of its own that only
/// packets with a mark find, and that is gone afterwards. The answer is read from the wire, because a director drops what comes back to it
/// from its own virtual address (direct routing and tunnels answer the client, not the director).
/// </summary>
public static class IpvsProbe
{
    private const int SocketLevel = 1; // SOL_SOCKET
    private const int Mark = 36; // SO_MARK
    private const int NetworkLevel = 0; // SOL_IP
    private const int Transparent = 19; // IP_TRANSPARENT: the source need not be an address of this host
    private const uint FirstMark = 0x7e570000;
    private const byte Syn = 0x02, Reset = 0x04, Acknowledge = 0x10; // RFC 9293 §3.1

    /// <summary>Higher bits mean something to other programs: kube-proxy drops packets with 0x8000.</summary>
    private const uint MarkCount = 0x1000;

    // The agent and its self-test command may run at the same time, so each begins at another mark.
    private static uint _count = (uint)Environment.ProcessId * 0x101;

    /// <summary>The service exists only for the duration of a test.</summary>
    public static bool IsOwn(IpvsServiceKey service) => service.Fwmark is >= FirstMark and < FirstMark + MarkCount;

    /// <param name="service">The virtual address and port.</param>
    /// <param name="server">The real server, as the table has it.</param>
    /// <param name="source">Where the answer has to go.</param>
    /// <exception cref="KernelException">The kernel refuses the service.</exception>
    public static ProbeResult Connect(IIpvs ipvs, IPEndPoint service, IpvsDestination server, IPAddress source, TimeSpan wait)
    {
        var mark = FirstMark + (Interlocked.Increment(ref _count) % MarkCount);
        var ipv6 = service.AddressFamily is AddressFamily.InterNetworkV6;
        var key = new IpvsServiceKey(IpvsProtocol.Tcp, null, 0, mark, ipv6);
        var refusals = ipvs.Apply(
        [
            new AddService(new IpvsService { Key = key, Scheduler = "rr", Netmask = ipv6 ? 128 : uint.MaxValue }),
            new AddDestination(key, server with { Weight = 1, UpperThreshold = 0, LowerThreshold = 0 }),
        ]);
        try
        {
            return refusals.Count == 0 ? Connect(service, server.Key.Address, source, mark, wait) : throw refusals[0].Reason;
        }
        finally
        {
            ipvs.Apply([new DeleteService(key)]);
        }
    }

    private static ProbeResult Connect(IPEndPoint service, IPAddress server, IPAddress source, uint mark, TimeSpan wait)
    {
        const string asked = "listen for a real server's answer";
        var ipv6 = service.AddressFamily is AddressFamily.InterNetworkV6;
        using var client = new Socket(service.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
        client.LingerState = new LingerOption(enable: true, seconds: 0); // no packet may follow the deletion of the service
        client.SetRawSocketOption(SocketLevel, Mark, BitConverter.GetBytes(mark));
        if (!ipv6)
            client.SetRawSocketOption(NetworkLevel, Transparent, BitConverter.GetBytes(1));
        client.Bind(new IPEndPoint(source, 0));
        var port = (ushort)((IPEndPoint)client.LocalEndPoint!).Port;
        using var wire = new PacketSocket(asked);
        wire.Filter(ToPort(port, ipv6), asked);
        wire.Listen(interfaceIndex: 0, (ushort)(ipv6 ? 0x86dd : 0x0800), asked); // linux/if_ether.h; 0: every interface
        using var waiter = new EventLoopWaiter(capacity: 1);
        waiter.Add(wire.Handle);
        var began = Stopwatch.GetTimestamp();
        try
        {
            client.Connect(service);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // Its packet is on the way.
        }

        var deadline = BootClock.Ticks + wait.Ticks;
        var buffer = new byte[2048];
        while (!waiter.Wait(deadline).HasFlag(WaitEnd.Deadline))
        {
            var length = wire.Receive(buffer, out var from, out var link, asked);
            if (Flags(buffer.AsSpan(0, length), ipv6, port, [service.Address, server]) is not { } flags)
                continue;
            if ((flags & (Reset | Acknowledge)) == 0)
                continue;
            var answer = (flags & Reset) != 0 ? ProbeAnswer.Refused : ProbeAnswer.Accepted;
            return new ProbeResult(answer, from, Stopwatch.GetElapsedTime(began)) { Interface = link };
        }

        return new ProbeResult(ProbeAnswer.Silent, null, wait);
    }

    /// <summary>Keeps the packets to one port. On a busy director, the clients' packets would otherwise crowd out the answer.</summary>
    private static SocketFilterStep[] ToPort(ushort port, bool ipv6)
    {
        const ushort setIndex = 0x01, setIndexToIpv4HeaderLength = 0xb1, loadHalfWordAtIndex = 0x48; // linux/bpf_common.h
        const ushort jumpIfEqual = 0x15, finish = 0x06;
        const uint ipv6HeaderLength = 40, destinationPort = 2, keptBytes = 128;
        return
        [
            ipv6 ? new(setIndex, 0, 0, ipv6HeaderLength) : new(setIndexToIpv4HeaderLength, 0, 0, 0),
            new(loadHalfWordAtIndex, 0, 0, destinationPort),
            new(jumpIfEqual, 0, 1, port),
            new(finish, 0, 0, keptBytes),
            new(finish, 0, 0, 0),
        ];
    }

    /// <summary>The TCP flags of a packet to this port from one of these addresses; null for any other packet, and for what is no answer.</summary>
    internal static byte? Flags(ReadOnlySpan<byte> packet, bool ipv6, ushort port, ReadOnlySpan<IPAddress> senders)
    {
        var (header, protocolAt, senderAt, addressLength) = ipv6 ? (40, 6, 8, 16) : (packet.IsEmpty ? 20 : (packet[0] & 0xf) * 4, 9, 12, 4); // RFC 8200 §3, RFC 791 §3.1
        if (packet.Length < header + 14 || packet[protocolAt] != (byte)IpvsProtocol.Tcp)
            return null;
        var tcp = packet[header..];
        if (BinaryPrimitives.ReadUInt16BigEndian(tcp[2..]) != port || (tcp[13] & (Syn | Acknowledge)) == Syn)
            return null;
        var sender = new IPAddress(packet.Slice(senderAt, addressLength));
        return senders.Contains(sender) ? tcp[13] : null;
    }
}
