using System.Buffers;
using System.Globalization;
using System.Text;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>
/// Parses an HTTP/1 response (RFC 9112) as its bytes arrive. It reads the body only if the check matches it, and cuts it at
/// <see cref="Conversation.MostBytes"/>. It is as lenient as ldirectord's LWP, because many status pages are hand-written scripts.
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

    /// <summary>Of an answer without a status line, all of which is the body (HTTP/0.9).</summary>
    private string? _firstLine;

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

    /// <value>The status is accepted, and a match in the body so far would decide the check.</value>
    public bool MayMatchSoFar => _part is not (Part.StatusLine or Part.Header) && SeeksMatch && target.Statuses.Contains(Status);

    private bool SeeksMatch => target.Check is { NegateReceive: not true, Receive.Length: > 0 };

    /// <summary>True once the check has all that it needs.</summary>
    /// <param name="bytes">Empty: the server has closed the connection.</param>
    /// <exception cref="CheckFailedException">The response is invalid, incomplete or too long.</exception>
    public bool Add(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return (_part == Part.Content && _remaining is null && _firstLine is null) || EndHeaders() ? true
                : throw (_firstLine is null ? Conversation.Closed() : NotHttp(_firstLine));
        }

        bytes = bytes[..Math.Min(bytes.Length, Conversation.MostBytes - _received)];
        _received += bytes.Length;
        while (!bytes.IsEmpty && _part != Part.Complete)
            bytes = bytes[(_part == Part.Content ? AddContent(bytes) : AddLine(bytes))..];
        if (_received < Conversation.MostBytes)
            return _part == Part.Complete;
        return _part is Part.StatusLine or Part.Header ? throw Conversation.TooLong() : true;
    }

    /// <summary>The end of the connection also ends the status line and the headers. True if the check needs no more.</summary>
    /// <exception cref="CheckFailedException">The status line is invalid.</exception>
    public bool EndHeaders()
    {
        if (_part is Part.StatusLine or Part.Header && _lineLength > 0)
            AddLine("\n"u8);
        if (_part == Part.Header)
            _part = AfterHeaders();
        return _part == Part.Complete;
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
        if (Status == 0 && SeeksMatch && !line.StartsWith("HTTP/", StringComparison.Ordinal))
        {
            (Status, _firstLine, _part, _bodyLength, _lineLength) = (200, line, Part.Content, _lineLength, 0);
            return end;
        }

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
        var code = line.AsSpan(line.AsSpan().IndexOfAny(' ', '\t') + 1).TrimStart();
        if (!line.StartsWith("HTTP/", StringComparison.Ordinal) || code.Length < 3 || Number(code[..3]) is not { } status)
            throw NotHttp(line);
        (Status, Location, _remaining, _isChunked) = ((int)status, null, null, false);
        return Part.Header;
    }

    private Part ReadHeader(string line)
    {
        var colon = line.IndexOf(':', StringComparison.Ordinal);
        var name = line.AsSpan(0, Math.Max(colon, 0)).TrimEnd();
        var value = line.AsSpan(colon + 1).Trim();
        if (name.Equals("Content-Length", StringComparison.OrdinalIgnoreCase))
            _remaining = Number(value.IndexOf(' ') is > 0 and var end ? value[..end] : value) ?? _remaining;
        else if (name.Equals("Transfer-Encoding", StringComparison.OrdinalIgnoreCase))
            _isChunked = value.EndsWith("chunked", StringComparison.OrdinalIgnoreCase);
        else if (name.Equals("Location", StringComparison.OrdinalIgnoreCase))
            Location = value.ToString();
        return Part.Header;
    }

    private Part AfterHeaders()
    {
        if (Status < 200) // the final response follows (RFC 9110, 15.2)
            return Part.StatusLine;
        if (!target.Statuses.Contains(Status) || target.Receive is null || target.Check.Method == "HEAD"
            || (Status is 204 or 304 && !(SeeksMatch && _remaining > 0)))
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

    private static long? Number(ReadOnlySpan<char> digits) =>
        long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static CheckFailedException NotHttp(string line) => new($"not an HTTP response: {CheckOutcome.Readable(line)}");
}
