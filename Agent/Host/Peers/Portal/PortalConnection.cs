using System.Net;
using System.Net.WebSockets;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Peers.Portal;

/// <summary>The hub connection: one WebSocket without a negotiate request, also over a Unix socket, with generated serializers.</summary>
public static class PortalConnection
{
    /// <summary>Two of the server's own keep-alives (15 s by default) may be missed.</summary>
    private static readonly TimeSpan ServerTimeout = TimeSpan.FromSeconds(35);

    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(2);

    /// <param name="token">Called at every connect: each takes a new challenge.</param>
    public static HubConnection Create(PortalAddress portal, Func<CancellationToken, ValueTask<string?>> token, ILoggerFactory loggers)
    {
        var builder = new HubConnectionBuilder().WithUrl(new Uri(portal.Root, "hubs/agent"), HttpTransportType.WebSockets, o =>
        {
            o.SkipNegotiation = true;
            o.CloseTimeout = CloseTimeout;
            o.WebSocketFactory = (context, cancellationToken) => ConnectAsync(portal, context.Uri, token, cancellationToken);
        });
        builder.Services.AddSingleton(loggers);
        builder.AddJsonProtocol(o =>
        {
            o.PayloadSerializerOptions.TypeInfoResolverChain.Insert(0, ContractJson.Default);
            o.PayloadSerializerOptions.AllowOutOfOrderMetadataProperties = true;
        });
        return builder.WithServerTimeout(ServerTimeout).WithKeepAliveInterval(KeepAlive).Build();
    }

    // The client's own factory cannot use our handler for HTTP/1.1, and sets no time limit.
    private static async ValueTask<WebSocket> ConnectAsync(
        PortalAddress portal, Uri hub, Func<CancellationToken, ValueTask<string?>> token, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ConnectTimeout);
        var socket = new ClientWebSocket();
        try
        {
            socket.Options.KeepAliveInterval = Timeout.InfiniteTimeSpan; // SignalR has its own pings
            socket.Options.CollectHttpResponseDetails = true;
            socket.Options.SetRequestHeader("X-Requested-With", "ClusterPortal.Agent");
            if (await token(timeout.Token) is { } credential)
                socket.Options.SetRequestHeader("Authorization", "Bearer " + credential);

            // The handler lives as long as the connection: the WebSocket owns the stream, not the handler.
            using var invoker = new HttpMessageInvoker(portal.CreateHandler(), disposeHandler: false);
            await socket.ConnectAsync(hub, invoker, timeout.Token);
            return socket;
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            socket.Dispose();
            throw new TimeoutException($"No answer from {portal.Text} within {ConnectTimeout.TotalSeconds:0.#} s.", e);
        }
        catch (WebSocketException e) when (socket.HttpStatusCode == HttpStatusCode.Unauthorized)
        {
            socket.Dispose();
            throw new HttpRequestException("The portal does not accept this agent's identity.", e, HttpStatusCode.Unauthorized);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}

/// <summary>How long to wait before trying again, for ever: doubling up to a ceiling, spread by jitter so that agents do not return in step.</summary>
public sealed class EndlessRetry(TimeSpan first, TimeSpan ceiling)
{
    /// <param name="failures">How many in a row came before.</param>
    public TimeSpan Delay(long failures)
    {
        var doubled = first * Math.Pow(2, Math.Min(failures, 30));
        var delay = doubled < ceiling ? doubled : ceiling;
#pragma warning disable CA5394 // jitter needs no cryptography
        return delay * (0.5 + (Random.Shared.NextDouble() / 2));
#pragma warning restore CA5394
    }
}
