using System.Buffers;
using System.Threading.RateLimiting;
using ClusterPortal.Server.Access;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.SignalR;

namespace ClusterPortal.Server.Api;

/// <summary>
/// Only routes that take a document accept a large body. Reading one takes many times its size in memory, so each caller's large
/// requests are handled one after the other.
/// </summary>
public sealed class BodyLimits(RequestDelegate next) : IDisposable
{
    public const int SmallBytes = 256 * 1024;

    private const int MostWaiting = 8;

    private static readonly Type[] Documents =
        [typeof(ImportRequest), typeof(CollectRequest), typeof(WhatIfQuestion), typeof(EnrollRequest)];

    private readonly PartitionedRateLimiter<HttpContext> _turns = PartitionedRateLimiter.Create<HttpContext, string>(http =>
        RateLimitPartition.GetConcurrencyLimiter(
            Callers.TokenIdOf(http.User)?.ToString() ?? http.User.Identity?.Name ?? Callers.PlaceOf(Callers.AddressOf(http)),
            _ => new ConcurrencyLimiterOptions
            {
                PermitLimit = 1,
                QueueLimit = MostWaiting,
            }));

    public void Dispose() => _turns.Dispose();

    public async Task InvokeAsync(HttpContext http)
    {
        var takesDocument = http.GetEndpoint()?.Metadata.GetOrderedMetadata<IAcceptsMetadata>().Any(IsDocument) == true;
        if (takesDocument && await IsLargeAsync(http.Request))
        {
            await InTurnAsync(http);
            return;
        }

        // The hubs have limits for each message instead.
        if (!takesDocument && http.GetEndpoint()?.Metadata.GetMetadata<HubMetadata>() is null
            && http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false, MaxRequestBodySize: > SmallBytes } limit)
            limit.MaxRequestBodySize = SmallBytes;
        await next(http);
    }

    private static bool IsDocument(IAcceptsMetadata accepts) =>
        accepts.RequestType is { } type && (type.Namespace == typeof(ClusterTopology).Namespace || Documents.Contains(type));

    /// <summary>A chunked body does not state its length, so its start is read ahead.</summary>
    private static async Task<bool> IsLargeAsync(HttpRequest request)
    {
        if (request.ContentLength is { } length)
            return length > SmallBytes;
        request.EnableBuffering(ImportApi.MaxBodyBytes); // in memory: it may hold secrets
        var buffer = ArrayPool<byte>.Shared.Rent(16 * 1024);
        try
        {
            int read, total = 0;
            while (total <= SmallBytes && (read = await request.Body.ReadAsync(buffer, request.HttpContext.RequestAborted)) > 0)
                total += read;
            request.Body.Position = 0;
            return total > SmallBytes;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private async Task InTurnAsync(HttpContext http)
    {
        using var turn = await _turns.AcquireAsync(http, permitCount: 1, http.RequestAborted);
        if (turn.IsAcquired)
        {
            await next(http);
            return;
        }

        http.Response.Headers.RetryAfter = "1";
        await Problems.Of(StatusCodes.Status429TooManyRequests, "too-many-requests",
            $"{MostWaiting} large requests of yours are already waiting. Try again when they have finished.").ExecuteAsync(http);
    }
}
