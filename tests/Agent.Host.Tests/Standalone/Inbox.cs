using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>A webhook on the loopback address of a network namespace.</summary>
internal sealed class Inbox : IDisposable
{
    public const string Url = "http://127.0.0.1:8025/secret-token";

    private readonly ConcurrentQueue<JsonNode> _accepted = new();
    private readonly TcpListener _server;

    public Inbox(string host)
    {
        using var inside = new NamespaceThread(host);
        _server = inside.Run(() => new TcpListener(IPAddress.Loopback, new Uri(Url).Port));
        _server.Start();
        _ = ServeAsync();
    }

    public int Status { get; set; } = 204;

    public List<JsonNode> Alerts => [.. _accepted.SelectMany(body => body["alerts"]!.AsArray()).OfType<JsonNode>()];

    public void Dispose() => _server.Dispose();

    private async Task ServeAsync()
    {
        while (true)
        {
            using var client = await _server.AcceptTcpClientAsync();
            using var request = new StreamReader(client.GetStream());
            var length = 0;
            while (await request.ReadLineAsync() is { Length: > 0 } line)
                length = line.Split(": ") is ["Content-Length", var number] ? int.Parse(number, provider: null) : length;
            var body = new char[length]; // JSON escapes all but ASCII
            await request.ReadBlockAsync(body);
            var status = Status;
            if (status == 204)
                _accepted.Enqueue(JsonNode.Parse(new string(body))!);
            await client.GetStream().WriteAsync(System.Text.Encoding.ASCII.GetBytes($"HTTP/1.1 {status} X\r\nConnection: close\r\n\r\n"));
        }
    }
}
