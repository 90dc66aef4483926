using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Tests.Support;

/// <summary>
/// A client that sends datagrams to a few VIPs through its kernel's neighbour table, and an echo service on both directors.
/// </summary>
public sealed class VipClient : IDisposable
{
    private const int Port = 7000;

    private readonly IReadOnlyList<IPAddress> _addresses;
    private readonly List<Socket> _sockets = [];
    private readonly List<Thread> _threads = [];
    private readonly Lock _lock = new();
    private readonly (int Host, long At)[] _answers;
    private readonly Action? _onThread;
    private TimeSpan _downtime;
    private volatile bool _ending;

    /// <param name="addresses">At most 256.</param>
    /// <param name="onThread">Called first on each of its threads.</param>
    public VipClient(TestNetwork lab, IReadOnlyList<IPAddress> addresses, TimeSpan interval, Action? onThread = null)
    {
        (_addresses, _onThread) = (addresses, onThread);
        _answers = new (int, long)[addresses.Count];
        foreach (var host in (byte[])[1, 2])
        {
            var service = Open(lab.Host(host), Port);
            var from = new SocketAddress(AddressFamily.InterNetworkV6);
            Repeat(() => Echo(service, from, host));
        }

        var client = Open(lab.Host(VipCluster.Client), 0);
        var targets = addresses.Select(address => new IPEndPoint(address.MapToIPv6(), Port).Serialize()).ToList();
        Repeat(() => Send(client, targets, interval));
        Repeat(() => Receive(client));
    }

    /// <summary>Waits until this host has answered for every address after the call.</summary>
    public void WaitFor(int host)
    {
        var since = Stopwatch.GetTimestamp();
        Wait.Until(() => Missing().Count == 0, () => $"host {host} does not answer for {string.Join(", ", Missing())}");

        List<IPAddress> Missing()
        {
            lock (_lock)
                return [.. _addresses.Where((_, i) => _answers[i].Host != host || _answers[i].At < since)];
        }
    }

    /// <summary>The longest time between two answers for one address, since the last call.</summary>
    public TimeSpan TakeDowntime()
    {
        lock (_lock)
        {
            (var longest, _downtime) = (_downtime, TimeSpan.Zero);
            return longest;
        }
    }

    public void Dispose()
    {
        _ending = true;
        _threads.ForEach(thread => thread.Join());
        _sockets.ForEach(socket => socket.Dispose());
    }

    private static bool Readable(Socket socket) => socket.Poll(TimeSpan.FromMilliseconds(100), SelectMode.SelectRead);

    // None of the three loops allocates: a collection would stop them, and that would count as downtime.
    private static void Echo(Socket socket, SocketAddress from, byte host)
    {
        Span<byte> datagram = stackalloc byte[2];
        if (!Readable(socket) || socket.ReceiveFrom(datagram, SocketFlags.None, from) != 2)
            return;
        datagram[1] = host;
        socket.SendTo(datagram, SocketFlags.None, from);
    }

    private static void Send(Socket socket, List<SocketAddress> targets, TimeSpan interval)
    {
        Thread.Sleep(interval);
        for (var i = 0; i < targets.Count; i++)
            socket.SendTo([(byte)i, 0], SocketFlags.None, targets[i]);
    }

    private void Receive(Socket socket)
    {
        Span<byte> datagram = stackalloc byte[2];
        if (!Readable(socket) || socket.Receive(datagram) != 2)
            return;
        lock (_lock)
        {
            var (before, now) = (_answers[datagram[0]].At, Stopwatch.GetTimestamp());
            if (before != 0 && Stopwatch.GetElapsedTime(before, now) is var gap && gap > _downtime)
                _downtime = gap;
            _answers[datagram[0]] = (datagram[1], now);
        }
    }

    private Socket Open(string space, int port)
    {
        using var there = new NamespaceThread(space);
        var socket = there.Run(() => new Socket(SocketType.Dgram, ProtocolType.Udp) { Blocking = false, SendBufferSize = 1 << 22 });
        _sockets.Add(socket);
        socket.Bind(new IPEndPoint(IPAddress.IPv6Any, port));
        return socket;
    }

    private void Repeat(Action step)
    {
        var thread = new Thread(() =>
        {
            _onThread?.Invoke();
            while (!_ending)
            {
                try
                {
                    step();
                }
                catch (SocketException)
                {
                    // No route or no neighbour just now: a lost datagram, which shows as downtime.
                }
            }
        })
        { IsBackground = true };
        _threads.Add(thread);
        thread.Start();
    }
}
