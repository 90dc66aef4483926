using System.Threading.RateLimiting;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Access;

/// <summary>Writes refusals to the audit log. Entries can never be deleted, so each caller gets a limited number a minute.</summary>
public sealed class Refusals(AuditLog audit, Database database) : IDisposable
{
    private const int PerMinute = 60;
    private const int MaxName = 100;
    private const int MaxRequest = 300;

    private readonly PartitionedRateLimiter<string> _callers = SignInGuard.PerMinute(PerMinute);

    /// <summary>Middleware: sets the origin of the request's audit entries, and records a 403 before the caller sees it.</summary>
    public static async Task WatchAsync(HttpContext http, RequestDelegate next)
    {
        var origin = AuditOrigin.Current = Callers.OriginOf(http);
        var (request, cluster) = ($"{http.Request.Method} {http.Request.Path}", Actor.ClusterOf(http));
        http.Response.OnStarting(async () =>
        {
            if (http.Response.StatusCode != StatusCodes.Status403Forbidden)
                return;
            AuditOrigin.Current = origin;
            await http.RequestServices.GetRequiredService<Refusals>().RequestAsync(origin.Who ?? "", cluster, request);
        });
        await next(http);
    }

    public Task RequestAsync(string who, string? cluster, string request) =>
        WriteAsync(who, AuditAction.Request, cluster, $"{Bounded(request, MaxRequest)}");

    public Task SignInAsync(string name, Sentence how) => WriteAsync(name, AuditAction.SignIn, cluster: null, how);

    public void Dispose() => _callers.Dispose();

    private async Task WriteAsync(string who, string what, string? cluster, Sentence detail)
    {
        var origin = AuditOrigin.Current;
        using var allowed = _callers.AttemptAcquire($"{origin?.TokenId} {origin?.Who} {Callers.PlaceOf(origin?.Address ?? "")}");
        if (allowed.IsAcquired && !database.Away)
        {
            await audit.TryWriteAsync(
                Bounded(who, MaxName), what, cluster is null ? null : Bounded(cluster, MaxName), detail, "refused",
                CancellationToken.None);
        }
    }

    /// <summary>The caller chose this text. PostgreSQL stores neither U+0000 nor half a surrogate pair.</summary>
    private static string Bounded(string text, int length) =>
        string.Concat(text.Take(length).Select(c => char.IsControl(c) || char.IsSurrogate(c) ? '?' : c));
}
