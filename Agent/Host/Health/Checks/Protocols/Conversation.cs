using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>
/// A TCP conversation with the server of an attempt. Whatever the server does, it costs no more than the attempt's time and
/// <see cref="MostBytes"/>; lines and lengths that would go beyond end it with a <see cref="CheckFailedException"/>.
/// </summary>
internal sealed class Conversation : IAsyncDisposable
{
    /// <summary>What is read of one server in one attempt, at most.</summary>
    public const int MostBytes = 1024 * 1024;

    /// <summary>A line of any of these protocols is far shorter.</summary>
    public const int LongestLine = 16 * 1024;

    private readonly Attempt _attempt;
    private readonly Socket _socket;
    private Stream _stream = Stream.Null;
    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(8192);
    private TlsSession? _tls;
    private int _start;
    private int _end;
    private int _received;

    private Conversation(Attempt attempt, Socket socket)
    {
        _attempt = attempt;
        _socket = socket;
    }

    /// <value>What has come and was not read yet.</value>
    public ReadOnlySpan<byte> Unread => _buffer.AsSpan(_start, _end - _start);

    /// <value>This side's address and port.</value>
    public IPEndPoint Local => (IPEndPoint)_socket.LocalEndPoint!;

    private int Left => MostBytes - _received + _end - _start;

    /// <param name="attempt">Whose server it is.</param>
    /// <param name="tls">TLS from the first byte on.</param>
    /// <param name="port">Another port than the check's: the data connection of FTP.</param>
    public static async Task<Conversation> OpenAsync(Attempt attempt, bool tls = false, int? port = null)
    {
        var server = attempt.Target.Server;
        var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        var conversation = new Conversation(attempt, socket);
        try
        {
            var connecting = socket.ConnectAsync(port is { } other ? new IPEndPoint(server.Address, other) : server, attempt.Deadline);
            await (attempt.Target.ConnectTimeoutMs is { } limit
                ? new(connecting.AsTask().WaitAsync(TimeSpan.FromMilliseconds(limit), attempt.Time, attempt.Deadline)) : connecting);
            attempt.IsConnected = true;
            conversation._stream = new NetworkStream(socket, ownsSocket: true);
            if (tls)
                await conversation.StartTlsAsync();
            return conversation;
        }
        catch
        {
            socket.Dispose();
            await conversation.DisposeAsync();
            throw;
        }
    }

    public Task StartTlsAsync()
    {
        // What came before the handshake was not protected, and must not be taken for an answer that was (RFC 3207, 6).
        _start = _end;
        _tls = new TlsSession(_attempt, _stream);
        _stream = _tls.Stream;
        return _tls.HandshakeAsync();
    }

    public ValueTask SendAsync(ReadOnlyMemory<byte> bytes) => _stream.WriteAsync(bytes, _attempt.Deadline);

    public ValueTask SendAsync(string text) => SendAsync(Encoding.UTF8.GetBytes(text));

    /// <summary>Tells the server that nothing more will be sent. Not for TLS.</summary>
    public void EndSending() => _socket.Shutdown(SocketShutdown.Send);

    /// <summary>One line, without its end.</summary>
    public async ValueTask<string> ReadLineAsync()
    {
        var looked = 0;
        while (true)
        {
            var length = _buffer.AsSpan(_start + looked, _end - _start - looked).IndexOf((byte)'\n');
            if (length >= 0)
            {
                var line = Encoding.UTF8.GetString(_buffer, _start, looked + length).TrimEnd('\r');
                _start += looked + length + 1;
                return line;
            }
            looked = _end - _start;
            if (looked > LongestLine)
                throw LineTooLong();
            if (!await ReceiveAsync())
                throw Closed();
        }
    }

    /// <summary>Exactly so many bytes. They are overwritten by the next read.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(int count)
    {
        if (count < 0 || count > Left)
            throw TooLong();
        while (_end - _start < count)
        {
            if (!await ReceiveAsync())
                throw Closed();
        }
        _start += count;
        return _buffer.AsMemory(_start - count, count);
    }

    /// <summary>The bytes that arrive next; none once the server has closed the connection.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadSomeAsync()
    {
        if (_start == _end)
            await ReceiveAsync();
        return await ReadAsync(_end - _start);
    }

    /// <summary>Until the server ends, or as much as one attempt reads.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadToEndAsync()
    {
        while (_received < MostBytes && await ReceiveAsync())
        {
        }
        return await ReadAsync(_end - _start);
    }

    /// <summary>Waits for more; false: the server has ended.</summary>
    public async ValueTask<bool> ReceiveAsync()
    {
        if (_received >= MostBytes)
            throw TooLong();
        MakeRoom();
        var count = await _stream.ReadAsync(_buffer.AsMemory(_end, Math.Min(_buffer.Length - _end, MostBytes - _received)), _attempt.Deadline);
        _end += count;
        _received += count;
        return count > 0;
    }

    /// <summary>Passes over the whole lines that have come.</summary>
    public void SkipLines() => _start += Unread.LastIndexOf((byte)'\n') + 1;

    public async ValueTask DisposeAsync()
    {
        await _stream.DisposeAsync();
        _tls?.Dispose();
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
    }

    private void MakeRoom()
    {
        if (_end < _buffer.Length)
            return;
        var unread = Unread;
        var next = unread.Length > _buffer.Length / 2 ? ArrayPool<byte>.Shared.Rent(_buffer.Length * 2) : _buffer;
        unread.CopyTo(next);
        if (next != _buffer)
            ArrayPool<byte>.Shared.Return(_buffer);
        (_buffer, _start, _end) = (next, 0, unread.Length);
    }

    public static CheckFailedException TooLong() => new($"more than {MostBytes} bytes");

    public static CheckFailedException LineTooLong() => new($"a line of more than {LongestLine} bytes");

    public static CheckFailedException Closed() => new($"the server closed the connection");
}
