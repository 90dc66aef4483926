using System.Net;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Lab.Tests.Network;

namespace ClusterPortal.Lab.Tests.Pair;

/// <summary>The hosts that lvs-dr-pair describes, each server with its test page, and a client.</summary>
internal sealed class PairNetwork : IDisposable
{
    public const string Vip = "192.168.2.254";
    public const string Master = "lvs-master";
    public const string Backup = "lvs-backup";

    public static readonly string[] Servers = [Master, Backup, "web1", "web2"];

    private readonly List<TcpListener> _listeners = [];

    public PairNetwork()
    {
        Hosts = new LabNetwork(
        [
            .. Servers.Select((name, i) => (name, new[] { $"{Address(name)}/24 brd +" }, new[] { $"192.168.1.{250 + i}/24 brd +" })),
            ("gateway", ["192.168.2.1/24", "192.168.2.2/24"], []),
            ("client", ["192.168.2.100/24"], []),
        ]);
        foreach (var name in Servers)
            Listen(name);
    }

    /// <summary>In place of a request: the server says its name and then repeats what it receives.</summary>
    public static ReadOnlySpan<byte> Hold => "hold\n"u8;

    public LabNetwork Hosts { get; }

    public static string Address(string server) => $"192.168.2.{250 + Array.IndexOf(Servers, server)}";

    /// <summary>One request of the client to the VIP: the name of the server that answered, or null.</summary>
    public async Task<string?> RequestAsync(TimeSpan timeout)
    {
        using var socket = Hosts["client"].Do(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        using var limit = new CancellationTokenSource(timeout);
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(Vip), 80, limit.Token);
            await socket.SendAsync("GET /lvs_testpage.html HTTP/1.0\r\n\r\n"u8.ToArray(), limit.Token);
            using var reader = new StreamReader(new NetworkStream(socket));
            return (await reader.ReadToEndAsync(limit.Token)).Split("test Page of ") is [_, var name] ? name : null;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Who answers twelve requests in a row, sorted; it ends with <c>nobody</c> at the first that fails.</summary>
    public string Answering()
    {
        var names = new SortedSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < 12 && !names.Contains("nobody"); i++)
            names.Add(RequestAsync(TimeSpan.FromSeconds(5)).GetAwaiter().GetResult() ?? "nobody");
        return string.Join(' ', names);
    }

    /// <summary>Whether the kernel of a director has this server in its table.</summary>
    public bool Lists(string director, string server) => Hosts[director].Services()
        .Any(s => s.Destinations.Any(d => d.Key.Address.ToString() == Address(server) && d.Weight > 0));

    public void Reboot(string server)
    {
        Hosts.Reboot(server);
        Listen(server);
    }

    public void Dispose()
    {
        foreach (var listener in _listeners)
            listener.Dispose();
        Hosts.Dispose();
    }

    private void Listen(string name)
    {
        var listener = Hosts[name].Do(() => new TcpListener(IPAddress.Any, 80));
        listener.Start(1024);
        _listeners.Add(listener);
        new Thread(() => Serve(listener, name)) { IsBackground = true }.Start();
    }

    // On a thread of its own: the lab has one processor, and its thread pool would let the servers wait for the client.
    private static void Serve(TcpListener listener, string name)
    {
        var (page, request) = (Encoding.ASCII.GetBytes($"HTTP/1.0 200 OK\r\n\r\ntest Page of {name}"), new byte[1024]);
        try
        {
            while (true)
            {
                var peer = listener.AcceptSocket();
                var length = peer.Poll(TimeSpan.FromSeconds(5), SelectMode.SelectRead) ? peer.Receive(request, SocketFlags.None, out _) : 0;
                if (request.AsSpan(0, length).SequenceEqual(Hold))
                {
                    _ = NamedServer.TalkAsync(new TcpClient { Client = peer }, name);
                    continue;
                }

                if (length > 0)
                    peer.Send(page, SocketFlags.None, out _);
                peer.Dispose();
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // The listener was closed.
        }
    }
}
