using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>
/// The pair of docs/guides/pair.md on one network, a spare host and a client. A server on each host answers every byte with the host's
/// number. The client is the kernel's, with its neighbour cache.
/// </summary>
internal sealed class ServingPair : AgentCluster
{
    private const int Port = 80;

    private readonly string _prefix;
    private readonly NamespaceThread _client;
    private readonly List<TcpListener> _servers = [];

    public ServingPair(bool ipv6)
        : base(new TestNetwork([.. Enumerable.Range(1, 4).Select(host => ipv6
            ? (new[] { $"fd88::{host}/64" }, new[] { $"fd89::{host}/64" })
            : ([$"10.88.0.{host}/24"], [$"10.88.1.{host}/24"]))]))
    {
        (_prefix, Length) = ipv6 ? ("fd88::", 64) : ("10.88.0.", 24);
        _client = new(Network.Host(Network.Client));
        Wrapper = host => ["unshare", "--uts", "sh", "-c", $"hostname {NameOf(host)}; exec \"$@\"", "sh"];
        foreach (var host in Network.Hosts)
        {
            using var inside = new NamespaceThread(Network.Host(host));
            var server = inside.Run(() => TcpListener.Create(Port));
            server.Start();
            _servers.Add(server);
            InBackground(() => Serve(server, (byte)host));
        }
    }

    public int Length { get; }

    public string Service => Address(50);

    public string Address(int host) => _prefix + host;

    public void Init(int host, string? peer = null) =>
        Command(host, $"init --node {NameOf(host)} --vip {Service}/{Length} --peer {NameOf(3 - host)}={peer ?? Address(3 - host)}");

    public void Join(int host, string flags = "")
    {
        Command(host, $"join {flags} < {StateOf(3 - host)}/standalone/join-secret");
        Start(host);
        WaitForStatus(host, "2 of 2 votes");
    }

    /// <summary>Ends with host 1 as the owner.</summary>
    public void Form(string? peer = null)
    {
        Init(1, peer);
        Start(1);
        WaitForStatus(1, "b DOWN");
        Join(2);
        WaitForServer(1);
        Until(() => Report(2).Conditions.Count == 0, "b is not ready");
    }

    public void Block(int host) => Run(host, "nft 'add table inet wall; add chain inet wall in { type filter hook input priority 0; }; "
        + "add rule inet wall in udp dport 694 drop'");

    public void Unblock(int host) => Run(host, "nft delete table inet wall");

    public bool Holds(int host) => Run(host, "ip -o address").Contains($" {Service}/", StringComparison.Ordinal);

    public TimeSpan WaitForServer(int host)
    {
        var waiting = Stopwatch.StartNew();
        Until(() => Session(requests: 1, timeoutMs: 200) == host, $"the client does not reach host {host}");
        return waiting.Elapsed;
    }

    /// <summary>One connection with a request every 100 ms. Returns the host that answered, or 0 if the connection broke.</summary>
    public int Session(int requests = 20, int timeoutMs = 5_000)
    {
        using var socket = _client.Run(() => new Socket(SocketType.Stream, ProtocolType.Tcp));
        socket.SendTimeout = socket.ReceiveTimeout = timeoutMs;
        var answer = new byte[1];
        try
        {
            socket.Connect(IPAddress.Parse(Service), Port);
            for (var i = 0; i < requests; i++)
            {
                Thread.Sleep(i == 0 ? 0 : 100); // the client's pace, which keeps the connection open across announcements
                if (socket.Send(answer) != socket.Receive(answer))
                    return 0;
            }

            return answer[0];
        }
        catch (SocketException)
        {
            return 0;
        }
    }

    protected override void Dispose(bool disposing)
    {
        _servers.ForEach(server => server.Dispose());
        _client.Dispose();
        base.Dispose(disposing);
    }

    private static void Serve(TcpListener server, byte host)
    {
        while (server.AcceptSocket() is var accepted)
        {
            InBackground(() =>
            {
                using var socket = accepted;
                socket.ReceiveTimeout = 10_000;
                while (socket.Receive(new byte[1]) > 0)
                    socket.Send([host]);
            });
        }
    }

    private static void InBackground(Action action) => new Thread(() =>
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is SocketException or InvalidOperationException)
        {
            // The client has moved, or the test is over.
        }
    })
    { IsBackground = true }.Start();
}
