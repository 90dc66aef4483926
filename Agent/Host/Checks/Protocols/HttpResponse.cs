using System.Buffers;
using System.Globalization;
using System.Text;

namespace ClusterPortal.Agent.Host.Checks.Protocols;

/// <summary>
/// Parses an HTTP/1 response (RFC 9112) as its bytes arrive. It reads the body only if the check matches it, and cuts it at
/// <see cref="Conversation.MostBytes"/>.
/// </summary>
internal sealed class HttpResponse(CheckTarget target) : IDisposable
{
    /// <summary>The body, followed by the unfinished line.</summary>
    private byte[] _buffer = [];
    private int _bodyLength;
    private int _lineLength;
    private int _received;
    private Part _part;
    private bool _isChunked;

    /// <summary>Of the body or chunk. Null: the body ends with the connection.</summary>
    private long? _remaining;

    private enum Part
    {
        StatusLine,
        Header,
        Content,
        ChunkSize,
        ChunkEnd,
        Complete,
    }

    public int Status { get; private set; }

    public string? Location { get; private set; }

    public ReadOnlySpan<byte> Body => _buffer.AsSpan(0, _bodyLength);

    /// <summary>True once the check has all that it needs.</summary>
    /// <param name="bytes">Empty: the server has closed the connection.</param>
    /// <exception cref="CheckFailedException">The response is invalid, incomplete or too long.</exception>
    public bool Add(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
            return _part == Part.Content && _remaining is null ? true : throw Conversation.Closed();
        bytes = bytes[..Math.Min(bytes.Length, Conversation.MostBytes - _received)];
        _received += bytes.Length;
        while (!bytes.IsEmpty && _part != Part.Complete)
            bytes = bytes[(_part == Part.Content ? AddContent(bytes) : AddLine(bytes))..];
        if (_received < Conversation.MostBytes)
            return _part == Part.Complete;
        return _part is Part.StatusLine or Part.Header ? throw Conversation.TooLong() : true;
    }

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
    }

    private int AddContent(ReadOnlySpan<byte> bytes)
    {
        var count = (int)Math.Min(bytes.Length, _remaining ?? long.MaxValue);
        Append(bytes[..count]);
        _bodyLength += count;
        _remaining -= count;
        if (_remaining == 0)
            _part = _isChunked ? Part.ChunkEnd : Part.Complete;
        return count;
    }

    private int AddLine(ReadOnlySpan<byte> bytes)
    {
        var end = bytes.IndexOf((byte)'\n');
        var piece = end < 0 ? bytes : bytes[..end];
        // A long cookie or security policy is no fault of the server, so only the size of the response limits a header.
        if (_part != Part.Header && _lineLength + piece.Length > Conversation.LongestLine)
            throw Conversation.LineTooLong();
        Append(piece);
        _lineLength += piece.Length;
        if (end < 0)
            return piece.Length;
        var line = Encoding.UTF8.GetString(_buffer.AsSpan(_bodyLength, _lineLength).TrimEnd((byte)'\r'));
        _lineLength = 0;
        _part = _part switch
        {
            Part.StatusLine => ReadStatus(line),
            Part.Header => line.Length > 0 ? ReadHeader(line) : AfterHeaders(),
            Part.ChunkSize => ReadChunkSize(line),
            _ => Part.ChunkSize,
        };
        return end + 1;
    }

    private Part ReadStatus(string line)
    {
        if (!line.StartsWith("HTTP/1.", StringComparison.Ordinal) || line.Length < 12)
            throw NotHttp(line);
        (Status, Location, _remaining, _isChunked) = ((int)Number(line.AsSpan(9, 3), line), null, null, false);
        return Part.Header;
    }

    private Part ReadHeader(string line)
    {
        var value = line.AsSpan(line.IndexOf(':', StringComparison.Ordinal) + 1).Trim();
        if (line.StartsWith("Content-Length:", StringComparison.OrdinalIgnoreCase))
            _remaining = Number(value, line);
        else if (line.StartsWith("Transfer-Encoding:", StringComparison.OrdinalIgnoreCase))
            _isChunked = value.EndsWith("chunked", StringComparison.OrdinalIgnoreCase);
        else if (line.StartsWith("Location:", StringComparison.OrdinalIgnoreCase))
            Location = value.ToString();
        return Part.Header;
    }

    private Part AfterHeaders()
    {
        if (Status < 200) // the final response follows (RFC 9110, 15.2)
            return Part.StatusLine;
        if (!target.Statuses.Contains(Status) || target.Receive is null || target.Check.Method == "HEAD" || Status is 204 or 304)
            return Part.Complete;
        return _isChunked ? Part.ChunkSize : _remaining == 0 ? Part.Complete : Part.Content;
    }

    private Part ReadChunkSize(string line)
    {
        if (!int.TryParse(line.Split(';')[0].Trim(), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var size)
            || size < 0)
            throw new CheckFailedException($"invalid HTTP chunk: {CheckOutcome.Readable(line)}");
        _remaining = size;
        return size == 0 ? Part.Complete : Part.Content;
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        var used = _bodyLength + _lineLength;
        if (used + bytes.Length > _buffer.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(used + bytes.Length, 1024));
            _buffer.AsSpan(0, used).CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = larger;
        }

        bytes.CopyTo(_buffer.AsSpan(used));
    }

    private static long Number(ReadOnlySpan<char> digits, string line) =>
        long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : throw NotHttp(line);

    private static CheckFailedException NotHttp(string line) => new($"not an HTTP response: {CheckOutcome.Readable(line)}");
}
