using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Tests.Support;

/// <summary>Pings the <see cref="EchoService"/> at the VIP with datagrams, and keeps one TCP connection to it busy.</summary>
public sealed class EchoClient : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(25);
    private static readonly IPEndPoint Server = new(AgentCluster.Vip, EchoService.Port);
    private static readonly byte[] Question = [0];

    private readonly Lock _lock = new();
    private readonly Task[] _loops;
    private long _pingAnsweredAt;
    private long _connectionAnsweredAt;
    private TimeSpan _longestGap;
    private volatile bool _ending;

    public EchoClient(string space) => _loops = [Repeat(space, Ping), Repeat(space, HoldConnection)];

    /// <value>The host that answered the last ping; 0: none has yet.</value>
    public int Host { get; private set; }

    /// <value>How often another host has answered than the one before.</value>
    public int Moves { get; private set; }

    /// <value>How many working connections the other side has reset or closed.</value>
    public int Resets { get; private set; }

    /// <summary>Both the pings and the connection have been answered after this <see cref="Stopwatch"/> timestamp.</summary>
    public bool IsServedSince(long timestamp)
    {
        lock (_lock)
            return _pingAnsweredAt > timestamp && _connectionAnsweredAt > timestamp;
    }

    /// <summary>The longest time between two answers to pings, since the last call.</summary>
    public TimeSpan TakeGap()
    {
        lock (_lock)
        {
            var gap = _longestGap;
            _longestGap = TimeSpan.Zero;
            return gap;
        }
    }

    public void Dispose()
    {
        _ending = true;
        Task.WaitAll(_loops);
    }

    private static bool TryConnect(Socket socket)
    {
        try
        {
            return socket.ConnectAsync(Server).Wait(TimeSpan.FromSeconds(1));
        }
        catch (AggregateException)
        {
            return false;
        }
    }

    private Task Repeat(string space, Action work) => Task.Factory.StartNew(() =>
    {
        using var there = new NamespaceThread(space);
        for (; !_ending; Thread.Sleep(Interval))
            there.Run(work);
    }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Ping()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        var answer = new byte[1];
        while (!_ending)
        {
            socket.SendTo(Question, Server);
            while (socket.Poll(Interval, SelectMode.SelectRead) && socket.Receive(answer) == 1)
                NotePing(answer[0]);
        }
    }

    private void NotePing(int host)
    {
        lock (_lock)
        {
            var gap = Stopwatch.GetElapsedTime(_pingAnsweredAt);
            if (gap > _longestGap)
                _longestGap = gap;
            if (host != Host)
                Moves++;
            Host = host;
            _pingAnsweredAt = Stopwatch.GetTimestamp();
        }
    }

    private void HoldConnection()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        if (!TryConnect(socket) || !IsAnswered(socket))
            return;
        for (; IsAnswered(socket); Thread.Sleep(Interval))
        {
            lock (_lock)
                _connectionAnsweredAt = Stopwatch.GetTimestamp();
        }

        Resets++;
    }

    /// <summary>Waits as long as TCP does.</summary>
    private bool IsAnswered(Socket socket)
    {
        socket.Send(Question, SocketFlags.None, out _);
        while (!_ending)
        {
            if (socket.Poll(Interval, SelectMode.SelectRead))
                return socket.Receive(new byte[1], SocketFlags.None, out _) == 1;
        }

        return false;
    }
}
