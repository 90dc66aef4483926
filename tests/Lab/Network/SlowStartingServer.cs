using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterPortal.Lab.Tests.Network;

/// <summary>A web server that answers 503 for a while after each restart. A restart also ends the requests that it is working on.</summary>
internal sealed class SlowStartingServer : IDisposable
{
    private static readonly TimeSpan Work = TimeSpan.FromSeconds(1);

    private readonly string _name;
    private readonly List<TcpListener> _listeners;
    private volatile Release _release = new(1, ReadyAt: 0);

    public SlowStartingServer(LabHost host, params int[] ports)
    {
        _name = host.Name;
        _listeners = [.. ports.Select(port => host.Do(() => new TcpListener(IPAddress.Any, port)))];
        foreach (var listener in _listeners)
        {
            listener.Start(1024);
            new Thread(() => Accept(listener)) { IsBackground = true }.Start();
        }
    }

    public bool IsReady => Stopwatch.GetTimestamp() >= _release.ReadyAt;

    public void Deploy(TimeSpan startsIn) =>
        _release = new(_release.Number + 1, Stopwatch.GetTimestamp() + (long)(startsIn.TotalSeconds * Stopwatch.Frequency));

    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    // On threads of their own: the lab has one processor, and its thread pool would let the servers wait for the client.
    private void Accept(TcpListener listener)
    {
        try
        {
            while (true)
            {
                var peer = listener.AcceptSocket();
                new Thread(() => Answer(peer)) { IsBackground = true }.Start();
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // The listener was closed.
        }
    }

    private void Answer(Socket peer)
    {
        using var connection = peer;
        var release = _release;
        var status = IsReady ? "200 OK" : "503 Starting";
        var request = new byte[1024];
        var length = peer.Receive(request, SocketFlags.None, out _);
        if (request.AsSpan(0, length).StartsWith("GET /work"u8))
            Thread.Sleep(Work);
        if (length > 0 && ReferenceEquals(release, _release))
            peer.Send(Encoding.ASCII.GetBytes($"HTTP/1.0 {status}\r\n\r\n{_name} v{release.Number}"), SocketFlags.None, out _);
    }

    private sealed record Release(int Number, long ReadyAt);
}
