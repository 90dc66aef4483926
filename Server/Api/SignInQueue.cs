namespace ClusterPortal.Server.Api;

/// <summary>
/// Lets agents begin their sign-in as fast as the portal finishes its other work. Thousands at once would fill the thread pool's queue
/// for seconds, so that database connections and the sign-ins themselves time out.
/// </summary>
public sealed class SignInQueue : IDisposable
{
    /// <summary>Half of the time that an agent allows for connecting.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _places = new(8, 8);

    public void Dispose() => _places.Dispose();

    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        if (!await _places.WaitAsync(LongestWait, CancellationToken.None))
            return Problems.TooManyRequests(context.HttpContext, seconds: 1);
        try
        {
            await Task.Yield(); // behind all that is queued: the busier the portal, the longer a place stays taken
            return await next(context);
        }
        finally
        {
            _places.Release();
        }
    }
}
