using System.Buffers;
using System.Security.Authentication;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Linux.Tls;

/// <summary>
/// A TLS client for health checks that accept any certificate. SslStream would create an OpenSSL context and build the chain for each
/// handshake. One asynchronous operation may be under way at a time.
/// </summary>
public sealed class UnverifiedTlsStream(Stream transport) : Stream
{
    private const int HeaderLength = 5;

    private readonly TlsSession _session = new();
    private byte[] _records = ArrayPool<byte>.Shared.Rent(8192);
    private int _headerRead;
    private int _bodyLeft;

    /// <value>False on a host without OpenSSL 3.</value>
    public static bool IsSupported => TlsSession.IsSupported;

    public CertificateLife? Certificate => _session.Certificate;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>A full handshake. In TLS 1.3 its last message goes out with the next read or write.</summary>
    /// <returns>False: the server has closed the connection.</returns>
    /// <exception cref="AuthenticationException">The handshake failed.</exception>
    public async ValueTask<bool> HandshakeAsync(string host, CancellationToken cancellationToken)
    {
        _session.IndicateServerName(host);
        while (!_session.TryHandshake())
        {
            if (!await ExchangeAsync(cancellationToken))
                return false;
        }

        return true;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        do
        {
            if (_session.Decrypt(buffer.Span) is { } count)
                return count;
        }
        while (await ExchangeAsync(cancellationToken));

        // Many servers close without close_notify.
        return _headerRead > 0 ? throw new EndOfStreamException("the server closed the connection inside a TLS record") : 0;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty && !_session.TryEncrypt(buffer.Span))
        {
            if (!await ExchangeAsync(cancellationToken))
                throw new EndOfStreamException("the server closed the connection during a TLS renegotiation");
        }

        await FlushAsync(cancellationToken);
    }

    public override async Task FlushAsync(CancellationToken cancellationToken)
    {
        while (_session.TakeOutput(_records) is > 0 and var count)
            await transport.WriteAsync(_records.AsMemory(0, count), cancellationToken);
    }

    public override void Flush() => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            transport.Dispose();
            _session.Dispose();
            ArrayPool<byte>.Shared.Return(_records);
            _records = [];
        }

        base.Dispose(disposing);
    }

    /// <summary>Sends the pending records and waits for the server's. False: it has closed the connection.</summary>
    private async ValueTask<bool> ExchangeAsync(CancellationToken cancellationToken)
    {
        await FlushAsync(cancellationToken);
        var count = await transport.ReadAsync(_records, cancellationToken);
        if (count > 0)
            _session.AddInput(_records.AsSpan(0, count));
        TrackRecords(_records.AsSpan(0, count));
        return count > 0;
    }

    /// <summary>OpenSSL does not tell whether it holds a part of a record. A header ends with the body's length (RFC 8446, 5.1).</summary>
    private void TrackRecords(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var taken = _headerRead < HeaderLength ? 1 : Math.Min(_bodyLeft, bytes.Length);
            if (_headerRead < HeaderLength)
                (_headerRead, _bodyLeft) = (_headerRead + 1, ((_bodyLeft << 8) | bytes[0]) & ushort.MaxValue);
            else
                _bodyLeft -= taken;
            if (_headerRead == HeaderLength && _bodyLeft == 0)
                _headerRead = 0;
            bytes = bytes[taken..];
        }
    }
}
