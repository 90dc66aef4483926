using System.Text;

namespace ClusterPortal.Server.Api;

/// <summary>Bounds what streams hold on this replica: how many one user or token has open, and how long a write may wait.</summary>
public sealed partial class StreamLimits(IConfiguration configuration, TimeProvider time, ILogger<StreamLimits> log) : IMiddleware
{
    /// <summary>The timeout applies to each piece, so a large event may take longer on a slow link.</summary>
    private const int Piece = 64 * 1024;

    private readonly int _most = Math.Max(1, configuration.GetValue("Api:StreamsPerClient", 1_000));
    private readonly Lock _counting = new();
    private readonly Dictionary<string, int> _open = new(StringComparer.Ordinal);

    public TimeSpan WriteTimeout { get; } = TimeSpan.FromSeconds(Math.Clamp(configuration.GetValue("Api:StreamWriteSeconds", 30), 1, 3_600));

    /// <summary>The streams that this user or token has open.</summary>
    public int OpenBy(string name)
    {
        lock (_counting)
            return _open.GetValueOrDefault(name);
    }

    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        return context.GetEndpoint()?.Metadata.GetMetadata<Streams>() is null ? next(context) : CountAsync(context, next);
    }

    /// <exception cref="OperationCanceledException">Also if the client has stopped reading. Its connection is then closed.</exception>
    public async Task WriteAsync(HttpContext http, string text, CancellationToken cancellationToken)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        for (var at = 0; at < bytes.Length; at += Piece)
        {
            using var timeout = new CancellationTokenSource(WriteTimeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                await http.Response.Body.WriteAsync(bytes.AsMemory(at, Math.Min(Piece, bytes.Length - at)), either.Token);
            }
            catch (OperationCanceledException) when (timeout.IsCancellationRequested)
            {
                LogStalled(log, http.Request.Path, http.User.Identity?.Name, WriteTimeout.TotalSeconds);
                http.Abort();
                throw;
            }
        }
    }

    private async Task CountAsync(HttpContext http, RequestDelegate next)
    {
        var name = http.User.Identity?.Name ?? "";
        try
        {
            if (Add(name, 1) <= _most)
            {
                await next(http);
                return;
            }

            http.Response.Headers.RetryAfter = "10";
            await Problems.Of(StatusCodes.Status429TooManyRequests, "too-many-requests",
                $"{name} already has {_most} streams open. Close some, or raise the setting Api:StreamsPerClient.").ExecuteAsync(http);
        }
        finally
        {
            Add(name, -1);
        }
    }

    private int Add(string name, int change)
    {
        lock (_counting)
        {
            var open = _open[name] = _open.GetValueOrDefault(name) + change;
            if (open == 0)
                _open.Remove(name);
            return open;
        }
    }

    [LoggerMessage(LogLevel.Warning,
        "Closed the stream {Path} of {Client}, which read nothing for {Seconds} s. The client can resume with Last-Event-ID.")]
    private static partial void LogStalled(ILogger log, PathString path, string? client, double seconds);
}
