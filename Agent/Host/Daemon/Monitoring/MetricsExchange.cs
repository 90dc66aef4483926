using System.Globalization;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Shared.Monitoring;

namespace ClusterPortal.Agent.Host.Daemon.Monitoring;

/// <summary>One HTTP request for <c>/metrics</c> and its response, after which the connection is closed.</summary>
internal static class MetricsExchange
{
    private const int LongestRequest = 8 * 1024;
    private const int ChunkChars = 8 * 1024;

    public static async Task AnswerAsync(Socket client, Func<IEnumerable<string>> lines, CancellationToken cancellationToken)
    {
        await using var stream = new NetworkStream(client);
        var request = (await ReadRequestLineAsync(stream, cancellationToken))?.Split(' ');
        var refusal = request switch
        {
            null => "431 Request Header Fields Too Large",
            not [_, _, "HTTP/1.0" or "HTTP/1.1"] => "400 Bad Request",
            [_, var target, _] when target.Split('?')[0] != "/metrics" => "404 Not Found",
            not ["GET" or "HEAD", ..] => "405 Method Not Allowed",
            _ => null,
        };

        // Chunks let a scraper tell a complete response from one that was cut off.
        var chunked = refusal is null && request is [.., "HTTP/1.1"];
        var head = $"HTTP/1.1 {refusal ?? "200 OK"}\r\nContent-Type: {MetricText.ContentType}\r\nAllow: GET, HEAD\r\n"
            + $"Connection: close\r\n{(chunked ? "Transfer-Encoding: chunked\r\n" : "")}\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(head), cancellationToken);
        if (request is not ["HEAD", ..])
            await WriteBodyAsync(stream, refusal is null ? lines() : ["Use GET /metrics.\n"], chunked, cancellationToken);
        client.Shutdown(SocketShutdown.Send);
    }

    /// <returns>Null: the headers are too long.</returns>
    private static async Task<string?> ReadRequestLineAsync(NetworkStream stream, CancellationToken cancellationToken)
    {
        var buffer = new byte[LongestRequest];
        for (var length = 0; length < buffer.Length;)
        {
            length += await stream.ReadAtLeastAsync(buffer.AsMemory(length), 1, throwOnEndOfStream: true, cancellationToken);
            var read = buffer.AsSpan(0, length);
            if (read.IndexOf("\n\r\n"u8) >= 0 || read.IndexOf("\n\n"u8) >= 0)
                return Encoding.ASCII.GetString(read[..read.IndexOfAny("\r\n"u8)]);
        }

        return null;
    }

    private static async Task WriteBodyAsync(
        NetworkStream stream, IEnumerable<string> lines, bool chunked, CancellationToken cancellationToken)
    {
        var text = new StringBuilder();
        foreach (var line in lines)
        {
            if (text.Append(line).Length >= ChunkChars)
                await FlushAsync();
        }

        if (text.Length > 0)
            await FlushAsync();
        if (chunked)
            await FlushAsync(); // an empty chunk ends the body

        async Task FlushAsync()
        {
            var bytes = MetricText.Encoding.GetBytes(text.ToString());
            text.Clear();
            if (chunked)
                bytes = [.. Encoding.ASCII.GetBytes(bytes.Length.ToString("x", CultureInfo.InvariantCulture)), 13, 10, .. bytes, 13, 10];
            await stream.WriteAsync(bytes, cancellationToken);
            await Task.Yield(); // a large table must not keep health checks from the thread pool
        }
    }
}
