using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;

namespace ClusterPortal.Agent.Linux.Netlink;

/// <summary>Datagrams to the kernel and back.</summary>
internal interface INetlinkWire : IDisposable
{
    /// <value>The number by which the kernel knows this socket.</value>
    uint Port { get; }

    SafeHandle Handle { get; }

    /// <returns>0 or an errno.</returns>
    int Send(ReadOnlySpan<byte> bytes);

    /// <summary>The next datagram, valid until the next call.</summary>
    /// <returns>0 or an errno: ENOBUFS when some were lost, EMSGSIZE for one that is longer than the memory for it.</returns>
    int Receive(out ReadOnlySpan<byte> datagram);
}

/// <summary>An AF_NETLINK socket and its memory. It takes datagrams from the kernel alone.</summary>
internal sealed unsafe class NetlinkWire : INetlinkWire
{
    private const int RawCloseOnExec = 3 | 0x80000; // SOCK_RAW | SOCK_CLOEXEC
    private const int SocketLevel = 1; // SOL_SOCKET
    private const int ReceiveTimeout = 20; // SO_RCVTIMEO
    private const int ReceiveBuffer = 33; // SO_RCVBUFFORCE
    private const int SendBuffer = 32; // SO_SNDBUFFORCE: a message is at most that long
    private const int TellRealLength = 0x20; // MSG_TRUNC
    private const int ReceiveBufferLength = 64 * 1024; // the kernel makes dump parts of at most 32 KiB

    /// <summary>Answers come from within the send: so long only when something is very wrong.</summary>
    private static readonly TimeVal AnswerTimeout = new() { Seconds = 2 };

    private readonly FileDescriptor _socket;
    private readonly byte[] _buffer;

    /// <param name="protocol">NETLINK_ROUTE and so on.</param>
    /// <param name="groups">Multicast groups to hear, as bits (netlink(7) nl_groups).</param>
    /// <exception cref="KernelException">The kernel has no such protocol, or no descriptors are left.</exception>
    public NetlinkWire(int protocol, uint groups, byte[]? buffer = null)
    {
        _buffer = buffer ?? GC.AllocateUninitializedArray<byte>(ReceiveBufferLength, pinned: true);
        _socket = Libc.Socket(NetlinkConstants.FamilyNetlink, RawCloseOnExec, protocol).OrThrow($"open a netlink socket of protocol {protocol}");
        Option(NetlinkConstants.OptionLevel, NetlinkConstants.CapAcknowledgement, 1);
        Option(NetlinkConstants.OptionLevel, NetlinkConstants.ExtendedAcknowledgementOption, 1);
        Option(NetlinkConstants.OptionLevel, NetlinkConstants.StrictCheck, 1); // since Linux 4.20; without it dumps are only longer
        Option(SocketLevel, ReceiveBuffer, 1024 * 1024);
        Option(SocketLevel, SendBuffer, 1024 * 1024);
        fixed (TimeVal* timeout = &AnswerTimeout)
            _ = Libc.SetOption(_socket, SocketLevel, ReceiveTimeout, timeout, (uint)sizeof(TimeVal));
        var address = new NetlinkAddress { Family = NetlinkConstants.FamilyNetlink, Groups = groups };
        Errno.OrThrow(Libc.Bind(_socket, &address, (uint)sizeof(NetlinkAddress)), $"bind a netlink socket of protocol {protocol}");
        var length = (uint)sizeof(NetlinkAddress);
        Errno.OrThrow(Libc.SocketName(_socket, &address, &length), $"read the port of a netlink socket of protocol {protocol}");
        Port = address.Port;
    }

    public uint Port { get; }

    public SafeHandle Handle => _socket;

    /// <value><see cref="Receive"/> would not wait.</value>
    public bool HasData
    {
        get
        {
            var entry = new PollEntry { Descriptor = (int)_socket.DangerousGetHandle(), Asked = PollEntry.In };
            return Libc.Poll(&entry, 1, 0) > 0;
        }
    }

    public int Send(ReadOnlySpan<byte> bytes)
    {
        var kernel = new NetlinkAddress { Family = NetlinkConstants.FamilyNetlink };
        fixed (byte* buffer = bytes)
        {
            while (Libc.SendTo(_socket, buffer, bytes.Length, 0, &kernel, (uint)sizeof(NetlinkAddress)) < 0)
            {
                if (Errno.Last != Errno.Interrupted)
                    return Errno.Last;
            }
        }

        return 0;
    }

    public int Receive(out ReadOnlySpan<byte> datagram)
    {
        var sender = default(NetlinkAddress);
        while (true)
        {
            var length = (uint)sizeof(NetlinkAddress);
            nint got;
            fixed (byte* buffer = _buffer)
                got = Libc.ReceiveFrom(_socket, buffer, _buffer.Length, TellRealLength, &sender, &length);
            datagram = default;
            if (got < 0 && Errno.Last == Errno.Interrupted)
                continue;
            if (got < 0)
                return Errno.Last;
            if (sender.Port != 0)
                continue; // another process, not the kernel
            if (got > _buffer.Length)
                return Errno.MessageSize;
            datagram = _buffer.AsSpan(0, (int)got);
            return 0;
        }
    }

    public void Dispose() => _socket.Dispose();

    private void Option(int level, int option, int value) => _ = Libc.SetOption(_socket, level, option, &value, sizeof(int));
}
