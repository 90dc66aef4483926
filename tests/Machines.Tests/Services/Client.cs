using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>Asks again and again from a network namespace, and records which node answered when.</summary>
internal sealed class Client : IDisposable
{
    public const int BeaconPort = 9999;

    private readonly List<(TimeSpan At, string Node)> _answers = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ManualResetEventSlim _ended = new();
    private readonly Task _asking;

    /// <param name="ask">Returns the node that answered, or null.</param>
    public Client(string network, Func<string?> ask, int pauseMs = 100) => _asking = Task.Factory.StartNew(() =>
    {
        using var inside = new NamespaceThread(network);
        while (!_ended.Wait(pauseMs))
        {
            if (inside.Run(ask) is not { } node)
                continue;
            lock (_answers)
                _answers.Add((_clock.Elapsed, node));
        }
    }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Since the last <see cref="Restart"/>.</summary>
    public IReadOnlyList<string> Answers => [.. Recorded().Select(a => a.Node)];

    /// <summary>The nodes in the order in which they answered, without repeats.</summary>
    public IReadOnlyList<string> Turns
    {
        get
        {
            var answers = Answers;
            return [.. answers.Where((node, i) => i == 0 || answers[i - 1] != node)];
        }
    }

    public TimeSpan LongestGap
    {
        get
        {
            var answers = Recorded();
            return answers.Zip(answers.Skip(1), (a, b) => b.At - a.At).DefaultIfEmpty().Max();
        }
    }

    /// <summary>A node answered just before and just after another one.</summary>
    public bool Overlapped => Recorded() is var answers && answers.Index().Any(first =>
        answers.Skip(first.Index).TakeWhile(later => later.At - first.Item.At < TimeSpan.FromSeconds(3))
            .SkipWhile(later => later.Node == first.Item.Node).Any(later => later.Node == first.Item.Node));

    /// <summary>The node that gave all of the last ten answers, the last of them just now.</summary>
    public string? Steady => Recorded() is { Count: >= 10 } answers && _clock.Elapsed - answers[^1].At < TimeSpan.FromSeconds(5)
        && answers.TakeLast(10).All(a => a.Node == answers[^1].Node) ? answers[^1].Node : null;

    /// <summary>Forgets all but the last answer.</summary>
    public void Restart()
    {
        lock (_answers)
            _answers.RemoveRange(0, Math.Max(0, _answers.Count - 1));
    }

    /// <summary>The body of a page, over a new connection.</summary>
    /// <param name="patienceMs">By default short enough to measure a failover.</param>
    public static string? Get(string address, string path, int? patienceMs = null)
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.ReceiveTimeout = patienceMs ?? 2_000;
            if (!socket.ConnectAsync(IPAddress.Parse(address), 80).Wait(patienceMs ?? 250))
                return null;
            socket.Send(Encoding.ASCII.GetBytes($"GET {path} HTTP/1.0\r\n\r\n"));
            using var reader = new StreamReader(new NetworkStream(socket));
            return reader.ReadToEnd().Split("\r\n\r\n") is [var head, var body] && head.Contains(" 200 ", StringComparison.Ordinal)
                ? body.Trim() : null;
        }
        catch (Exception e) when (e is SocketException or IOException or AggregateException)
        {
            return null;
        }
    }

    /// <summary>Records datagrams that guests send over their control network, which no fault cuts.</summary>
    /// <param name="name">From the sender's name and the datagram.</param>
    public static Client OfBeacons(ServiceCluster cluster, Func<string, byte[], string> name)
    {
        using var inside = new NamespaceThread(cluster.Switches);
        var socket = inside.Run(() => new UdpClient(BeaconPort) { Client = { ReceiveTimeout = 500 } });
        var client = new Client(cluster.Switches, pauseMs: 0, ask: () =>
        {
            try
            {
                IPEndPoint? from = null;
                var datagram = socket.Receive(ref from);
                return name(cluster.NodeOf(from.Address.GetAddressBytes()[3]), datagram);
            }
            catch (SocketException)
            {
                return null;
            }
        });
        _ = client._asking.ContinueWith(_ => socket.Dispose(), TaskScheduler.Default);
        return client;
    }

    public void Dispose()
    {
        _ended.Set();
        _asking.Wait();
        _ended.Dispose();
    }

    private List<(TimeSpan At, string Node)> Recorded()
    {
        if (_asking.IsFaulted)
            _asking.Wait();
        lock (_answers)
            return [.. _answers];
    }
}
