using System.Threading.RateLimiting;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Api;
using ClusterPortal.Server.Install;
using Microsoft.AspNetCore.RateLimiting;

namespace ClusterPortal.Server.Hosting;

/// <summary>So many requests a second for each person, token or place, with room for a burst: one client that runs wild takes nothing from the others.</summary>
public static class RequestLimits
{
    /// <summary>A burst may be so many seconds' worth.</summary>
    private const int BurstSeconds = 4;

    public static void Add(IServiceCollection services, IConfiguration configuration)
    {
        var perSecond = configuration.GetValue("Api:RequestsPerSecond", 100);
        services.AddSingleton<StreamLimits>();
        services.AddSingleton<SignInQueue>();
        services.AddRateLimiter(o =>
        {
            o.GlobalLimiter = Limiter(perSecond);
            o.OnRejected = RefuseAsync;
        });
    }

    public static PartitionedRateLimiter<HttpContext> Limiter(int perSecond) => PartitionedRateLimiter.Create<HttpContext, string>(http =>
        http.Request.Path.StartsWithSegments("/api", StringComparison.OrdinalIgnoreCase)
        || http.Request.Path.StartsWithSegments(InstallRoutes.Prefix, StringComparison.OrdinalIgnoreCase)
            ? RateLimitPartition.GetTokenBucketLimiter(CallerOf(http), _ => new TokenBucketRateLimiterOptions
            {
                TokenLimit = perSecond * BurstSeconds,
                TokensPerPeriod = perSecond,
                ReplenishmentPeriod = TimeSpan.FromSeconds(1),
                QueueLimit = 0,
            })
            : RateLimitPartition.GetNoLimiter(""));

    private static string CallerOf(HttpContext http) =>
        Callers.TokenIdOf(http.User)?.ToString() ?? http.User.Identity?.Name ?? Callers.PlaceOf(Callers.AddressOf(http)) + AgentOf(http);

    /// <summary>Each enrolled agent has its own allowance: after a restart, thousands may sign in from behind one address.</summary>
    private static string AgentOf(HttpContext http) =>
        Guid.TryParse(http.GetRouteValue("agent") as string, out var agent)
        && http.RequestServices.GetRequiredService<AgentDirectory>().Find(agent) is not null ? $" {agent}" : "";

    private static async ValueTask RefuseAsync(OnRejectedContext context, CancellationToken cancellationToken)
    {
        var seconds = context.Lease.TryGetMetadata(MetadataName.RetryAfter, out var wait) ? Math.Max(1, (int)Math.Ceiling(wait.TotalSeconds)) : 1;
        await Problems.TooManyRequests(context.HttpContext, seconds).ExecuteAsync(context.HttpContext);
    }
}
