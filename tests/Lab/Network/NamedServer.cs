using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterPortal.Lab.Tests.Network;

/// <summary>Says its name to every client, then repeats each line it hears.</summary>
internal sealed class NamedServer : IDisposable
{
    private readonly TcpListener _listener;

    public NamedServer(string name, int port)
    {
        _listener = new TcpListener(IPAddress.IPv6Any, port);
        _listener.Server.DualMode = true;
        _listener.Start(1024);
        _ = AcceptAsync(name);
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync(string name)
    {
        try
        {
            while (true)
                _ = TalkAsync(await _listener.AcceptTcpClientAsync(), name);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // closed
        }
    }

    public static async Task TalkAsync(TcpClient client, string name)
    {
        try
        {
            using (client)
            {
                var stream = client.GetStream();
                await stream.WriteAsync(Encoding.ASCII.GetBytes(name + "\n"));
                var buffer = new byte[256];
                for (int got; (got = await stream.ReadAsync(buffer)) > 0;)
                    await stream.WriteAsync(buffer.AsMemory(0, got));
            }
        }
        catch (IOException)
        {
            // the client left
        }
    }
}

/// <summary>Answers every datagram with its name.</summary>
internal sealed class NamedDatagramServer : IDisposable
{
    private readonly Socket _socket;

    public NamedDatagramServer(string name, IPEndPoint at)
    {
        _socket = new Socket(at.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        _socket.Bind(at);
        _ = AnswerAsync(Encoding.ASCII.GetBytes(name));
    }

    public void Dispose() => _socket.Dispose();

    private async Task AnswerAsync(byte[] name)
    {
        try
        {
            var buffer = new byte[256];
            while (true)
            {
                var got = await _socket.ReceiveFromAsync(buffer, new IPEndPoint(IPAddress.Any, 0));
                await _socket.SendToAsync(name, got.RemoteEndPoint);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // closed
        }
    }
}

/// <summary>An open connection to a <see cref="NamedServer"/>.</summary>
internal sealed class Conversation : IDisposable
{
    private readonly Socket _socket;
    private readonly StreamReader _reader;

    public Conversation(Socket socket)
    {
        _socket = socket;
        _socket.ReceiveTimeout = 30_000;
        _reader = new StreamReader(new NetworkStream(socket, ownsSocket: true), Encoding.ASCII);
        Server = _reader.ReadLine() ?? "nobody";
        Port = ((IPEndPoint)socket.LocalEndPoint!).Port;
    }

    public string Server { get; }

    /// <summary>The client's.</summary>
    public int Port { get; }

    /// <summary>The other end still hears and answers.</summary>
    public bool Goes(string word)
    {
        try
        {
            _socket.Send(Encoding.ASCII.GetBytes(word + "\n"));
            return _reader.ReadLine() == word;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return false;
        }
    }

    public void Dispose() => _reader.Dispose();
}
