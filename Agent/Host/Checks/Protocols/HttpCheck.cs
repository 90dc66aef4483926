using System.Globalization;
using System.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Checks.Protocols;

/// <summary>
/// http, https and http_proxy (RFC 9112): an accepted status, and a body that the expression matches. By hand and not by HttpClient: one
/// connection to one address, nothing pooled, a body that is cut where a check stops reading.
/// </summary>
internal static class HttpCheck
{
    public static async Task<Sentence> RunAsync(Attempt attempt, bool tls, bool proxy)
    {
        var method = attempt.Check.Method ?? "GET";
        var page = HttpPage.First(attempt.Target, tls, proxy);
        for (var followed = 0; ; followed++)
        {
            await using var server = await Conversation.OpenAsync(attempt, page.Tls, page.Port);
            await server.SendAsync(Request(attempt, method, page, withLogin: page.Tls || !tls));
            var head = await HeadAsync(server);
            if (attempt.Target.Statuses.Contains(head.Status))
            {
                if (attempt.Target.Receive is not null)
                    Judge(attempt, method == "HEAD" || head.Status is 204 or 304 ? default : (await BodyAsync(server, head)).Span);
                return Sentence.Verbatim($"http {head.Status}");
            }

            if (attempt.Check.Redirects is not > 0 || head is not { Status: 301 or 302 or 303 or 307 or 308, Location: { } location })
                throw new CheckFailedException($"http {head.Status}");
            if (followed == attempt.Check.Redirects)
                throw new CheckFailedException($"more than {followed} redirects");
            page = page.Follow(location, attempt.Target);
        }
    }

    private static void Judge(Attempt attempt, ReadOnlySpan<byte> body)
    {
        if (attempt.Check.NegateReceive is not true)
            attempt.Match(body);
        else if (attempt.Matches(body))
            throw new CheckFailedException($"the answer matches the negated pattern");
    }

    /// <param name="withLogin">False after a redirect from https to http: the password would travel in the clear.</param>
    private static string Request(Attempt attempt, string method, HttpPage page, bool withLogin)
    {
        var check = attempt.Check;
        var request = new StringBuilder($"{method} {page.Path} HTTP/1.1\r\nHost: {page.Host}\r\n")
            .Append("User-Agent: clusterportal-agent\r\nAccept: */*\r\nConnection: close\r\n");
        if (withLogin && check.Login is { } login)
            request.Append("Authorization: Basic ").Append(Convert.ToBase64String(Encoding.UTF8.GetBytes($"{login}:{check.Password}"))).Append("\r\n");
        return request.Append("\r\n").ToString();
    }

    private static async Task<Head> HeadAsync(Conversation server)
    {
        while (true)
        {
            var line = await server.ReadLineAsync();
            if (!line.StartsWith("HTTP/1.", StringComparison.Ordinal) || line.Length < 12 || !int.TryParse(line.AsSpan(9, 3), NumberStyles.None, CultureInfo.InvariantCulture, out var status))
                throw new CheckFailedException($"not an HTTP response: {CheckOutcome.Readable(line)}");
            var head = new Head(status, Length: null, Chunked: false);
            while ((line = await server.ReadLineAsync()).Length > 0)
            {
                if (line.StartsWith("Content-Length:", StringComparison.OrdinalIgnoreCase))
                    head = head with { Length = long.TryParse(line.AsSpan(15).Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var length) ? length : throw new CheckFailedException($"not an HTTP response: {CheckOutcome.Readable(line)}") };
                else if (line.StartsWith("Transfer-Encoding:", StringComparison.OrdinalIgnoreCase))
                    head = head with { Chunked = line.EndsWith("chunked", StringComparison.OrdinalIgnoreCase) };
                else if (line.StartsWith("Location:", StringComparison.OrdinalIgnoreCase))
                    head = head with { Location = line[9..].Trim() };
            }
            if (status >= 200) // 1xx: the answer is still to come (RFC 9110, 15.2)
                return head;
        }
    }

    /// <summary>The body, or as much of it as a check reads (RFC 9112, 6.3).</summary>
    private static async Task<ReadOnlyMemory<byte>> BodyAsync(Conversation server, Head head) => head switch
    {
        { Chunked: true } => await ChunksAsync(server),
        { Length: { } length } => await server.ReadPartAsync(length),
        _ => await server.ReadToEndAsync(),
    };

    private static async Task<ReadOnlyMemory<byte>> ChunksAsync(Conversation server)
    {
        using var body = new MemoryStream();
        while (true)
        {
            var line = await server.ReadLineAsync();
            if (!int.TryParse(line.Split(';')[0].Trim(), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var size) || size < 0)
                throw new CheckFailedException($"invalid HTTP chunk: {CheckOutcome.Readable(line)}");
            var chunk = await server.ReadPartAsync(size);
            body.Write(chunk.Span);
            if (size == 0 || chunk.Length < size)
                return body.GetBuffer().AsMemory(0, (int)body.Length);
            await server.ReadLineAsync();
        }
    }

    /// <param name="Length">Of the body, in bytes; null: not said.</param>
    private readonly record struct Head(int Status, long? Length, bool Chunked, string? Location = null);
}
