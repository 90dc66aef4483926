using System.Net;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using ClusterPortal.Server.Api;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Proxy;

/// <summary>Clients that stay connected and never read.</summary>
[Collection(PortalCollection.Name)]
public sealed class StalledClientTests(PortalFixture first) : IAsyncLifetime
{
    private const int MostStreams = 3;

    private readonly string _cluster = Samples.Name();
    private readonly CancellationTokenSource _deadline = new(TimeSpan.FromMinutes(4));
    private PortalFixture _portal = null!;
    private string _token = "";

    private int Open => _portal.Services.GetRequiredService<StreamLimits>().OpenBy("token " + _cluster);

    public async Task InitializeAsync()
    {
        _portal = await SecondPortal.StartAsync(first, ("Api:StreamWriteSeconds", "1"), ("Api:StreamsPerClient", $"{MostStreams}"));
        await _portal.CreateAsync(Samples.Topology(_cluster));
        using var admin = _portal.Admin();
        using var created = await admin.PostAsJsonAsync("/api/v1/tokens", new { name = _cluster, role = Roles.Viewer });
        _token = (await created.Content.ReadFromJsonAsync<CreatedToken>())!.Secret;
    }

    [Fact]
    public async Task They_are_limited_then_disconnected_and_can_resume_while_others_are_served()
    {
        var (watch, events) = ($"/api/v1/clusters/{_cluster}/watch?since=1", $"/api/v1/clusters/{_cluster}/events");
        using var stalled = new HttpClient(SmallWindow()) { BaseAddress = _portal.Address };
        stalled.DefaultRequestHeaders.Authorization = new("Bearer", _token);
        stalled.DefaultRequestHeaders.Accept.Add(new("text/event-stream"));
        await using var stalledWatch = await stalled.GetStreamAsync(watch, _deadline.Token);
        await using var stalledEvents = await stalled.GetStreamAsync(events, _deadline.Token);
        using var hub = await FollowByHubAsync();
        using var refused = await stalled.GetAsync(watch, HttpCompletionOption.ResponseHeadersRead, _deadline.Token);
        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        Assert.Contains("Api:StreamsPerClient", await refused.Content.ReadAsStringAsync(_deadline.Token));

        using var admin = first.Admin();
        await using var other = SseParser.Create(await admin.GetStreamAsync(watch, _deadline.Token))
            .EnumerateAsync(_deadline.Token).GetAsyncEnumerator(_deadline.Token);
        Assert.True(await other.MoveNextAsync());
        await using var agent = await TestAgent.ConnectAsync(_portal, _cluster, "lb1");
        long newest = 1;
        await Wait.UntilAsync(async () =>
        {
            await PingAsync(hub);
            if (newest < 12)
            {
                var text = new string((char)('a' + newest), 100_000);
                newest = (await _portal.DescribeAsync(_cluster, text)).Number;
                await agent.EventsAsync(TestAgent.Event(newest, EventKind.PathUp, 0, [.. Enumerable.Range(0, 32).Select(i => ($"{i}", text[..2000]))]));
                Assert.True(await other.MoveNextAsync());
                Assert.Equal($"{newest}", other.Current.EventId);
            }

            return Open == 0;
        }, "the portal has closed all three streams");

        await Assert.ThrowsAnyAsync<IOException>(() => stalledWatch.CopyToAsync(Stream.Null, _deadline.Token));
        await Assert.ThrowsAnyAsync<IOException>(() => stalledEvents.CopyToAsync(Stream.Null, _deadline.Token));
        using var again = first.With(_token);
        again.DefaultRequestHeaders.Add("Last-Event-ID", "1");
        var resumed = SseParser.Create(await again.GetStreamAsync(watch, _deadline.Token)).EnumerateAsync(_deadline.Token);
        Assert.Equal(Enumerable.Range(1, (int)newest).Select(n => $"{n}"),
            await resumed.Take((int)newest).Select(e => e.EventId).ToListAsync(_deadline.Token));
    }

    public async Task DisposeAsync()
    {
        await ((IAsyncLifetime)_portal).DisposeAsync();
        _deadline.Dispose();
    }

    /// <summary>A small window and small segments keep the kernel from buffering megabytes on loopback.</summary>
    internal static SocketsHttpHandler SmallWindow() => new()
    {
        UseProxy = false,
        ConnectCallback = async (context, cancellationToken) =>
        {
            const int MaxSegment = 2; // TCP_MAXSEG
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 2048 };
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, MaxSegment, BitConverter.GetBytes(536));
            await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        },
    };

    private async Task<ClientWebSocket> FollowByHubAsync()
    {
        var hub = new ClientWebSocket();
        hub.Options.SetRequestHeader("Authorization", "Bearer " + _token);
        using var invoker = new HttpMessageInvoker(SmallWindow(), disposeHandler: false);
        await hub.ConnectAsync(new UriBuilder(_portal.Address) { Scheme = "ws", Path = LiveHub.Path }.Uri, invoker, _deadline.Token);
        await SendAsync(hub, """{"protocol":"json","version":1}""");
        await SendAsync(hub, $$"""{"type":4,"invocationId":"1","target":"Cluster","arguments":["{{_cluster}}"]}""");
        return hub;
    }

    /// <summary>Without pings the hub would close the connection for its silence.</summary>
    private async Task PingAsync(ClientWebSocket hub)
    {
        try
        {
            await SendAsync(hub, """{"type":6}""");
        }
        catch (WebSocketException)
        {
            // The portal has closed it.
        }
    }

    private Task SendAsync(ClientWebSocket hub, string message) =>
        hub.SendAsync(Encoding.UTF8.GetBytes(message + "\x1e"), WebSocketMessageType.Text, endOfMessage: true, _deadline.Token);
}
