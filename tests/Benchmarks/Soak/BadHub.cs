using System.Diagnostics;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ClusterPortal.Benchmarks.Probes;

namespace ClusterPortal.Benchmarks.Soak;

/// <summary>
/// Joins the hosts' heartbeat cables like a hub, but loses one frame in a hundred for each receiver and holds up the others by up to 50 ms,
/// each by another time, so that they also overtake each other. For kernels without netem.
/// </summary>
internal sealed class BadHub : IDisposable
{
    private const ushort AnyEtherType = 3; // linux/if_ether.h ETH_P_ALL
    private const int LossOneIn = 100;
    private static readonly TimeSpan LongestDelay = TimeSpan.FromMilliseconds(50);

    private readonly NamespaceThread _thread;
    private readonly Task _carrying;
    private readonly PriorityQueue<(int Host, byte[] Frame), long> _onTheWay = new();
    private readonly List<Socket> _cables = [];
    private volatile bool _ending;

    public BadHub(TestNetwork lab)
    {
        _thread = new NamespaceThread(lab.Switch);
        _thread.Run(() => _cables.AddRange(lab.Hosts.Select(host => Open($"n{host}e1"))));
        _carrying = Task.Factory.StartNew(() => _thread.Run(CarryForEver), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public long Lost { get; private set; }

    public long Late { get; private set; }

    public void Dispose()
    {
        _ending = true;
        _carrying.GetAwaiter().GetResult();
        _thread.Dispose();
        _cables.ForEach(cable => cable.Dispose());
    }

    private static Socket Open(string cable)
    {
        var index = NetworkInterface.GetAllNetworkInterfaces().First(n => string.Equals(n.Name, cable, StringComparison.Ordinal)).GetIPProperties().GetIPv4Properties().Index;
        // packet(7) wants the protocol in network byte order already in socket(2). What a socket sends does not come back to it.
        var socket = new Socket(AddressFamily.Packet, SocketType.Raw, (ProtocolType)System.Net.IPAddress.HostToNetworkOrder((short)AnyEtherType));
        socket.Bind(new PacketEndPoint(AnyEtherType, index));
        return socket;
    }

    private void CarryForEver()
    {
        OwnMachine.Pretend();
        var buffer = new byte[2048];
        var ready = new List<Socket>();
        while (!_ending)
        {
            var wait = _onTheWay.TryPeek(out _, out var due) ? Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), due) : LongestDelay;
            if (wait <= TimeSpan.Zero)
            {
                var (host, frame) = _onTheWay.Dequeue();
                _cables[host].Send(frame);
                continue;
            }

            ready.Clear();
            ready.AddRange(_cables);
            Socket.Select(ready, null, null, TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds))); // less than one would not wait at all
            foreach (var cable in ready)
                Spread(_cables.IndexOf(cable), buffer.AsSpan(0, cable.Receive(buffer)));
        }
    }

    private void Spread(int from, Span<byte> frame)
    {
        ForgetChecksum(frame);
        for (var host = 0; host < _cables.Count; host++)
        {
            if (host == from)
                continue;
            if (Random.Shared.Next(LossOneIn) == 0)
            {
                Lost++;
                continue;
            }

            Late++;
            _onTheWay.Enqueue((host, frame.ToArray()), Stopwatch.GetTimestamp() + (long)(Random.Shared.NextDouble() * LongestDelay.TotalSeconds * Stopwatch.Frequency));
        }
    }

    /// <summary>The kernel leaves the checksum of UDP to the network card, which a cable between namespaces has not; over IPv4 it may be none (RFC 768).</summary>
    private static void ForgetChecksum(Span<byte> frame)
    {
        const int ethernet = 14;
        const byte udp = 17;
        if (frame.Length <= ethernet + 28 || frame[12] != 0x08 || frame[13] != 0x00 || frame[ethernet + 9] != udp)
            return;
        frame.Slice(ethernet + ((frame[ethernet] & 0x0f) * 4) + 6, 2).Clear();
    }
}
