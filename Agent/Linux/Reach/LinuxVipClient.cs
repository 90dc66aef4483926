using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Announce;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Agent.Linux.Ping;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Linux.Reach;

/// <summary>
/// An ARP request names this host's own address and MAC address, like the kernel's: it teaches neighbours nothing wrong, and is no probe
/// for a conflict. Sockets open at their first use, in the calling thread's network namespace.
/// </summary>
public sealed class LinuxVipClient : IVipClient
{
    /// <summary>Answers are read after so many questions, so that they fit into the sockets' buffers.</summary>
    private const int GroupLength = 32;

    /// <summary>Of one socket at a time, so that a flood does not hold the thread.</summary>
    private const int MostPackets = 1_024;

    private const string Asked = "ask who has a VIP";

    /// <summary>For the reply to the kernel's own ARP request. A neighbour needs less than a millisecond.</summary>
    private static readonly TimeSpan KernelWait = TimeSpan.FromMilliseconds(10);

    private readonly NetlinkClient _netlink = new(NetlinkConstants.Route);
    private readonly EventLoopWaiter _waiter = new(capacity: 4);
    private readonly Dictionary<AddressFamily, PingSocket> _pings = [];
    private readonly Dictionary<(IPAddress Address, bool IsEcho), int> _open = [];
    private readonly byte[] _buffer = new byte[64];
    private readonly ushort _id = (ushort)Random.Shared.Next();
    private PacketSocket? _arp;
    private SolicitationSocket? _solicitations;
    private VipAnswer[] _answers = [];
    private ushort _sequence;
    private volatile bool _interrupted;

    public IReadOnlyList<ClientPath?> PathsTo(IReadOnlyList<IPAddress> addresses) => [.. addresses.Select(new PathFinder(_netlink).To)];

    public IReadOnlyList<VipAnswer> Ask(IReadOnlyList<VipQuery> questions, TimeSpan wait)
    {
        _open.Clear();
        _answers = new VipAnswer[questions.Count];
        _sequence++;
        Receive(); // discards what has arrived since the last call
        foreach (var (i, question) in questions.Index())
            _open[(question.Address, question.IsEcho)] = i;

        // A ping may make the kernel ask for the VIP. That reply answers the ARP test too, so the owner need not send two.
        SendOpen(questions.Where(question => question.IsEcho));
        if (questions.Any(question => question is { IsEcho: true, Confirms: false } && _open.ContainsKey((question.Address, false))))
            Await(KernelWait);
        SendOpen(questions.Where(question => !question.IsEcho));
        Await(wait);
        _interrupted = false;
        return _answers;
    }

    public void Interrupt()
    {
        _interrupted = true;
        _waiter.Wake();
    }

    public void Dispose()
    {
        _waiter.Dispose();
        _netlink.Dispose();
        _arp?.Dispose();
        _solicitations?.Dispose();
        foreach (var socket in _pings.Values)
            socket.Dispose();
    }

    private void SendOpen(IEnumerable<VipQuery> questions)
    {
        foreach (var (sent, question) in questions.Where(one => _open.ContainsKey((one.Address, one.IsEcho))).Index())
        {
            try
            {
                Send(question);
            }
            catch (KernelException e)
            {
                _open.Remove((question.Address, question.IsEcho), out var index);
                _answers[index] = new(Answered: false, Refusal: e);
            }

            if ((sent + 1) % GroupLength == 0)
                Receive();
        }
    }

    private void Await(TimeSpan wait)
    {
        var deadline = BootClock.Ticks + wait.Ticks;
        for (var over = false; _open.Count > 0 && !over && !_interrupted; Receive())
            over = _waiter.Wait(deadline).HasFlag(WaitEnd.Deadline);
    }

    private void Send(VipQuery question)
    {
        var (address, link) = (question.Address, question.Path.Link);
        if (question.IsEcho)
        {
            if (!_pings.TryGetValue(address.AddressFamily, out var ping))
                _pings[address.AddressFamily] = ping = Watched(new PingSocket(address.AddressFamily), socket => socket.Handle);
            ping.Send(address, _id, _sequence, question.Confirms);
        }
        else if (address.AddressFamily == AddressFamily.InterNetworkV6)
        {
            (_solicitations ??= Watched(new SolicitationSocket(), socket => socket.Handle)).Send(link, address);
        }
        else
        {
            var source = question.Path.Source ?? throw new ArgumentException("An ARP request needs a source address.", nameof(question));
            _arp ??= Watched(new PacketSocket(Asked), socket =>
            {
                socket.Listen(interfaceIndex: 0, ArpPacket.EtherType, Asked);
                return socket.Handle;
            });
            var request = ArpPacket.Write(ArpPacket.Request, link.HardwareAddress, source, LinuxAnnouncer.Zero, address);
            _arp.Send(link.Index, ArpPacket.EtherType, request, LinuxAnnouncer.Broadcast, Asked);
        }
    }

    private T Watched<T>(T socket, Func<T, SafeHandle> prepare)
        where T : IDisposable
    {
        try
        {
            _waiter.Add(prepare(socket));
            return socket;
        }
        catch (KernelException)
        {
            socket.Dispose();
            throw;
        }
    }

    private void Receive()
    {
        for (var i = 0; i < MostPackets && _arp?.Receive(_buffer, out _, Asked) is > 0 and var length; i++)
        {
            // A gratuitous reply names the VIP twice, and shows only that its sender can send.
            var packet = _buffer.AsSpan(0, length);
            if (ArpPacket.ClaimOf(packet) is { } claim && packet[7] == ArpPacket.Reply && !packet[14..18].SequenceEqual(packet[24..28]))
                Note(claim.Address, isEcho: false);
        }

        for (var i = 0; i < MostPackets && _solicitations is not null && _solicitations.TryReceive(out var target); i++)
        {
            if (target is not null)
                Note(target, isEcho: false);
        }

        foreach (var socket in _pings.Values)
        {
            for (var i = 0; i < MostPackets && socket.TryReceive(out var reply); i++)
            {
                if (reply.Id == _id && reply.Sequence == _sequence)
                    Note(reply.From, isEcho: true);
            }
        }
    }

    private void Note(IPAddress address, bool isEcho)
    {
        if (_open.Remove((address, isEcho), out var index))
            _answers[index] = new(Answered: true);
    }
}
