using System.Net.ServerSentEvents;
using System.Text.Json;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.Options;

namespace ClusterPortal.Server.Api;

/// <summary>
/// Server-sent events that pass through a reverse proxy. The framework's result sends nothing while it is idle, so proxies close it,
/// and it waits for hours for a client that has stopped reading.
/// </summary>
/// <param name="follow">Yields the events. It is asked for the next one only when the last one has been written.</param>
public sealed class EventStream<T>(Func<CancellationToken, IAsyncEnumerable<SseItem<T>>> follow) : IResult
{
    /// <summary>A quarter of the idle timeout that nginx and most load balancers have by default.</summary>
    private readonly TimeSpan _keepAlive = TimeSpan.FromSeconds(15);

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var (response, services) = (httpContext.Response, httpContext.RequestServices);
        var json = services.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;
        var (limits, time) = (services.GetRequiredService<StreamLimits>(), services.GetRequiredService<TimeProvider>());
        response.ContentType = "text/event-stream";
        response.Headers.CacheControl = "no-cache,no-store";
        response.Headers["X-Accel-Buffering"] = "no";
        httpContext.Features.GetRequiredFeature<IHttpResponseBodyFeature>().DisableBuffering();

        // A stream has no end of its own: it must not hold up the portal's stop.
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(
            httpContext.RequestAborted, services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
        await using var events = follow(ending.Token).GetAsyncEnumerator(ending.Token);
        Task next = Task.CompletedTask;
        try
        {
            await response.Body.FlushAsync(ending.Token);
            while (true)
            {
                var moved = events.MoveNextAsync().AsTask();
                next = moved;
                while (!await IsDoneSoonAsync(moved, time))
                    await limits.WriteAsync(httpContext, ":\n\n", ending.Token);
                if (!await moved)
                    return;
                await limits.WriteAsync(httpContext, Format(events.Current, json), ending.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The client has left or was disconnected, or the portal is stopping.
        }
        finally
        {
            // An enumerator cannot be disposed while it is running.
            await ending.CancelAsync();
            await next.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static string Format(SseItem<T> item, JsonSerializerOptions json) =>
        $"event: {item.EventType}\ndata: {(item.Data is null ? "" : JsonSerializer.Serialize(item.Data, json))}\nid: {item.EventId}\n\n";

    private async Task<bool> IsDoneSoonAsync(Task task, TimeProvider time)
    {
        await task.WaitAsync(_keepAlive, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
