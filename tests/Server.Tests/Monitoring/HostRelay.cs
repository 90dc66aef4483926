using System.Net;
using System.Net.Sockets;
using ClusterPortal.Server.Tests.Real;

namespace ClusterPortal.Server.Tests.Monitoring;

/// <summary>A loopback port that leads to a socket which Prometheus cannot reach: a port of a lab's host, or a Unix socket.</summary>
internal sealed class HostRelay : IDisposable
{
    public const string AgentSettings = "metrics = 127.0.0.1:9469";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Func<Socket> _open;
    private readonly EndPoint _target;

    private HostRelay(Func<Socket> open, EndPoint target)
    {
        (_open, _target) = (open, target);
        _listener.Start();
        Address = _listener.LocalEndpoint.ToString()!;
        _ = Task.Run(AcceptAsync);
    }

    public string Address { get; }

    public static HostRelay ToPortal(RealCluster cluster) => new(
        () => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
        new UnixDomainSocketEndPoint(cluster.Address.Text["unix:".Length..]));

    public static HostRelay ToAgent(RealCluster cluster, int host) => new(() =>
    {
        using var inside = new NamespaceThread(cluster.Network.Host(host));
        return inside.Run(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
    }, new IPEndPoint(IPAddress.Loopback, 9469));

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync()); // ends with the listener
    }

    private async Task ForwardAsync(TcpClient client)
    {
        using var closing = client;
        using var target = _open();
        await target.ConnectAsync(_target);
        await using var stream = new NetworkStream(target);
        await Task.WhenAny(client.GetStream().CopyToAsync(stream), stream.CopyToAsync(client.GetStream()));
    }
}
