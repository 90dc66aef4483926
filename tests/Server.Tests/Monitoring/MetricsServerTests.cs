using System.Net;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Agent.Host.Daemon.Monitoring;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Server.Tests.Monitoring;

/// <summary>The agent's metrics port, on a loopback address that no other test has.</summary>
public sealed class MetricsServerTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly IPEndPoint _address = new(Loopback.Next(), 9469);

    [Theory]
    [InlineData("GET /metrics HTTP/1.0\r\n\r\n", "200", "\r\n\r\na 1\n")]
    [InlineData("GET /metrics?x=1 HTTP/1.1\nHost: a\n\n", "200", "\r\n\r\n4\r\na 1\n\r\n0\r\n\r\n")]
    [InlineData("HEAD /metrics HTTP/1.1\r\n\r\n", "200", "chunked\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\n\r\n", "404", "GET /metrics.\n")]
    [InlineData("POST /metrics HTTP/1.1\r\n\r\n", "405", "GET /metrics.\n")]
    [InlineData("hello\r\n\r\n", "400", "GET /metrics.\n")]
    [InlineData(null, "431", "GET /metrics.\n")]
    public async Task A_request_gets_one_response(string? request, string status, string end)
    {
        await using var server = await StartAsync(() => ["a 1\n"]);
        using var client = await SendAsync(request ?? new string('x', 8 * 1024));
        using var reader = new StreamReader(client.GetStream());
        var response = await reader.ReadToEndAsync().WaitAsync(Patience);
        Assert.StartsWith("HTTP/1.1 " + status, response, StringComparison.Ordinal);
        Assert.EndsWith(end, response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Clients_that_never_send_or_never_read_make_room_for_a_scrape()
    {
        var (line, endless) = (new string('x', 999) + "\n", new TaskCompletionSource());
        await using var server = await StartAsync(() => Enumerable.Repeat(line, endless.TrySetResult() ? int.MaxValue : 100));
        List<TcpClient> stuck = [await SendAsync("GET /metrics HTTP/1.1\r\n\r\n")];
        await endless.Task.WaitAsync(Patience);
        while (stuck.Count <= MetricsServer.MostConnections)
            stuck.Add(await SendAsync("GET /met"));

        Assert.Equal(100_000, (await ScrapeAsync()).Length);
        await ClosedAsync(stuck[0]);
        await ClosedAsync(stuck[1]);
        stuck.ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task A_silent_client_is_dropped_after_the_limit()
    {
        var time = new Microsoft.Extensions.Time.Testing.FakeTimeProvider();
        await using var server = await StartAsync(() => [], time);
        using var client = await SendAsync("GET");
        var closed = ClosedAsync(client);
        await Wait.UntilAsync(() =>
        {
            time.Advance(MetricsServer.LongestConnection);
            return Task.FromResult(closed.IsCompletedSuccessfully);
        }, "the connection is closed");
    }

    [Fact]
    public async Task A_scrape_that_fails_halfway_is_an_error_to_the_client_and_the_next_one_works()
    {
        var scrapes = 0;
        await using var server = await StartAsync(() => Interlocked.Increment(ref scrapes) > 1 ? ["a 1\n"]
            : Enumerable.Range(0, 10_000).Select(i => i < 9_000 ? "a 1\n" : throw new InvalidOperationException("a defect")));
        await Assert.ThrowsAsync<HttpRequestException>(ScrapeAsync);
        Assert.Equal("a 1\n", await ScrapeAsync());
    }

    [Fact]
    public async Task A_port_in_use_is_reported_and_taken_once_it_is_free()
    {
        using var other = new TcpListener(_address);
        other.Start();
        await using var server = new MetricsServer(_address, () => ["a 1\n"], TimeProvider.System, NullLogger.Instance);
        await Wait.UntilAsync(() => Task.FromResult(server.Problem is not null), "the problem is reported");
        Assert.StartsWith($"metrics cannot be served at {_address}: ", server.Problem?.ToString(), StringComparison.Ordinal);
        other.Stop();
        await Wait.UntilAsync(() => Task.FromResult(server.Problem is null), "the problem is gone");
        Assert.Equal("a 1\n", await ScrapeAsync());
    }

    private static async Task ClosedAsync(TcpClient client)
    {
        try
        {
            await client.GetStream().CopyToAsync(Stream.Null).WaitAsync(Patience);
        }
        catch (IOException)
        {
            // reset
        }
    }

    private async Task<MetricsServer> StartAsync(Func<IEnumerable<string>> lines, TimeProvider? time = null)
    {
        var server = new MetricsServer(_address, lines, time ?? TimeProvider.System, NullLogger.Instance);
        await Wait.UntilAsync(() => Task.FromResult(Loopback.Answers(_address)), "it listens");
        return server;
    }

    private async Task<TcpClient> SendAsync(string request)
    {
        var client = new TcpClient();
        await client.ConnectAsync(_address);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request));
        return client;
    }

    private async Task<string> ScrapeAsync()
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return await client.GetStringAsync($"http://{_address}/metrics");
    }
}
