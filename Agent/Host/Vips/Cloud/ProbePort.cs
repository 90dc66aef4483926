using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Vips.Cloud;

/// <summary>Accepts a load balancer's TCP probes, and answers each HTTP request with 200 while the node holds its lease.</summary>
internal sealed class ProbePort : IDisposable
{
    /// <summary>One more closes the oldest, so idle clients cannot keep the load balancer out.</summary>
    private const int MostConnections = 64;

    private const int LongestRequest = 8_192;

    private static readonly TimeSpan LongestConnection = TimeSpan.FromSeconds(10);
    private static readonly byte[] Answer = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"u8.ToArray();

    private readonly Socket _listener;
    private readonly LeaseClock _lease;
    private volatile bool _closed;

    /// <exception cref="SocketException">The port is in use.</exception>
    public ProbePort(int port, LeaseClock lease)
    {
        (Port, _lease, _listener) = (port, lease, Bind(port));
        _listener.Listen(MostConnections);
        _ = Task.Run(AcceptAsync, CancellationToken.None);
    }

    public int Port { get; }

    public static Sentence Refusal(int port, Exception e) => $"the probe port {port} cannot be opened: {e.Message}";

    /// <summary>Why the port could not be opened; null: it could. The test does not listen, so no probe finds it.</summary>
    public static Sentence? Test(int port)
    {
        try
        {
            Bind(port).Dispose();
            return null;
        }
        catch (SocketException e)
        {
            return Refusal(port, e);
        }
    }

    /// <summary>Shared between the agent's own processes, which overlap in a planned restart.</summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    private static Socket Bind(int port)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, port));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _closed = true;
        _listener.Dispose();
    }

    private async Task AcceptAsync()
    {
        var clients = new Queue<Socket>();
        while (!_closed)
        {
            try
            {
                var client = await _listener.AcceptAsync(CancellationToken.None);
                clients.Enqueue(client);
                if (clients.Count > MostConnections)
                    clients.Dequeue().Dispose();
                _ = AnswerAsync(client);
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(10), CancellationToken.None); // closed, or out of descriptors
            }
        }
    }

    private async Task AnswerAsync(Socket client)
    {
        using var deadline = new CancellationTokenSource(LongestConnection);
        try
        {
            var request = new byte[LongestRequest];
            var length = await client.ReceiveAsync(request, deadline.Token);
            if (length == 0 || _closed || !_lease.Holds)
                return;
            await client.SendAsync(Answer, deadline.Token);
            client.Shutdown(SocketShutdown.Send);
            // Closing with unread headers would reset the connection.
            while (length < LongestRequest && await client.ReceiveAsync(request, deadline.Token) is > 0 and var more)
                length += more;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // The client has gone, or was too slow.
        }
        finally
        {
            client.Dispose();
        }
    }
}
