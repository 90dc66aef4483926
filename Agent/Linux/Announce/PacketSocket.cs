using System.Buffers.Binary;
using System.Net.NetworkInformation;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Announce;

/// <summary>AF_PACKET (packet(7)) in its cooked form: the kernel writes the Ethernet header. Non-blocking.</summary>
internal sealed unsafe class PacketSocket(string asked) : IDisposable
{
    private const int Family = 17; // AF_PACKET
    private const int DatagramFlags = 2 | 0x800 | 0x80000; // SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC

    private readonly FileDescriptor _socket = Libc.Socket(Family, DatagramFlags, 0).OrThrow(asked);

    public SafeHandle Handle => _socket;

    /// <summary>From now on it hears frames of one Ethernet type on one interface; before, none.</summary>
    public void Listen(int interfaceIndex, ushort etherType, string asked)
    {
        var address = new PacketAddress { Family = Family, Protocol = BinaryPrimitives.ReverseEndianness(etherType), Interface = interfaceIndex };
        Errno.OrThrow(Libc.Bind(_socket, &address, (uint)sizeof(PacketAddress)), asked);
    }

    /// <summary>Lets only the packets in that a classic BPF program keeps. Offset 0 is the network header.</summary>
    public void Filter(SocketFilterStep[] program, string asked)
    {
        const int socketLevel = 1, attachFilter = 26; // SOL_SOCKET, SO_ATTACH_FILTER
        fixed (SocketFilterStep* steps = program)
        {
            var filter = new SocketFilter((ushort)program.Length, (nint)steps);
            Errno.OrThrow(Libc.SetOption(_socket, socketLevel, attachFilter, &filter, (uint)sizeof(SocketFilter)), asked);
        }
    }

    public void Send(int interfaceIndex, ushort etherType, ReadOnlySpan<byte> packet, PhysicalAddress to, string asked)
    {
        var address = new PacketAddress { Family = Family, Protocol = BinaryPrimitives.ReverseEndianness(etherType), Interface = interfaceIndex, AddressLength = 6 };
        to.GetAddressBytes().AsSpan().CopyTo(new Span<byte>(address.Address, 8));
        fixed (byte* bytes = packet)
            Errno.OrThrow(Libc.SendTo(_socket, bytes, packet.Length, 0, &address, (uint)sizeof(PacketAddress)), asked);
    }

    /// <summary>What has arrived; zero when nothing has.</summary>
    public int Receive(Span<byte> buffer, out PhysicalAddress from, string asked) => Receive(buffer, out from, out _, asked);

    /// <summary>The same, with the interface on which it arrived.</summary>
    public int Receive(Span<byte> buffer, out PhysicalAddress from, out int interfaceIndex, string asked)
    {
        PacketAddress address;
        var length = (uint)sizeof(PacketAddress);
        nint got;
        fixed (byte* bytes = buffer)
            got = Libc.ReceiveFrom(_socket, bytes, buffer.Length, 0, &address, &length);
        from = PhysicalAddress.None;
        interfaceIndex = 0;
        if (got < 0 && Errno.Last is Errno.Again or Errno.Interrupted)
            return 0;
        Errno.OrThrow(got, asked);
        from = new PhysicalAddress(new Span<byte>(address.Address, Math.Min((int)address.AddressLength, 8)).ToArray());
        interfaceIndex = address.Interface;
        return (int)got;
    }

    public void Dispose() => _socket.Dispose();
}
