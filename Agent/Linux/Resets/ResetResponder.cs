using System.Net;
using ClusterPortal.Agent.Linux.Announce;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Linux.Resets;

/// <summary>
/// Resets the TCP connections whose segments arrive on an interface for addresses that the host does not serve. Its packet socket receives
/// before the VIP filter and sends after it, so the filter stays closed to everything else. It has a thread of its own.
/// </summary>
public sealed unsafe class ResetResponder : IDisposable
{
    /// <summary>Packets between two pauses of a millisecond, which bounds the work that a flood can cause.</summary>
    private const int Burst = 32;

    private const string Asked = "answer stale TCP connections";

    private readonly PacketSocket _socket = new(Asked);
    private readonly EventLoopWaiter _waiter;
    private readonly Task _thread;
    private volatile bool _ended;

    /// <param name="resets">Gets a segment's destination just before the reset would be sent.</param>
    /// <exception cref="KernelException">No CAP_NET_RAW, or no such interface.</exception>
    public ResetResponder(int interfaceIndex, IReadOnlyCollection<IPAddress> addresses, Func<IPEndPoint, bool> resets)
    {
        const ushort everyType = 3; // ETH_P_ALL: no other type is received ahead of traffic control
        try
        {
            Configure((FileDescriptor)_socket.Handle);
            _socket.Filter(DestinationFilter.For(addresses), Asked);
            _socket.Listen(interfaceIndex, everyType, Asked);
            _waiter = new(capacity: 1);
        }
        catch (KernelException)
        {
            _socket.Dispose();
            throw;
        }

        _waiter.Add(_socket.Handle);
        _thread = Threads.Start("reset responder", () => Run(interfaceIndex, resets));
    }

    public void Dispose()
    {
        _ended = true;
        _waiter.Wake();
        _thread.Wait();
        _waiter.Dispose();
        _socket.Dispose();
    }

    private static void Configure(FileDescriptor socket)
    {
        const int packetLevel = 263, direct = 20, ignoreOutgoing = 23; // SOL_PACKET, PACKET_QDISC_BYPASS, PACKET_IGNORE_OUTGOING
        var on = 1;
        Errno.OrThrow(Libc.SetOption(socket, packetLevel, direct, &on, sizeof(int)), Asked);
        _ = Libc.SetOption(socket, packetLevel, ignoreOutgoing, &on, sizeof(int)); // saves a copy of each packet since Linux 4.20
    }

    private void Run(int interfaceIndex, Func<IPEndPoint, bool> resets)
    {
        var buffer = new byte[DestinationFilter.LongestHeaders];
        for (; !_ended; Thread.Sleep(1))
        {
            try
            {
                _waiter.Wait(long.MaxValue);
                for (var i = 0; i < Burst && _socket.Receive(buffer, out var from, Asked) is > 0 and var length; i++)
                {
                    if (TcpReset.For(buffer.AsSpan(0, length)) is { } reset && resets(reset.Local))
                        _socket.Send(interfaceIndex, reset.EtherType, reset.Packet, from, Asked);
                }
            }
            catch (KernelException)
            {
                // The link is down or its queue is full. The client repeats its segment.
            }
        }
    }
}
