using System.Threading.RateLimiting;

namespace ClusterPortal.Server.Access;

/// <summary>
/// Slows down the guessing of passwords. Every limit belongs to the client's address: a limit on a name alone would let anybody lock its
/// owner out. One-time links have 256 random bits and need no limit.
/// </summary>
public sealed class SignInGuard : IDisposable
{
    private const int TriesForName = 10;
    private const int TriesFromPlace = 60;
    private const int MaxName = 64;

    private readonly PartitionedRateLimiter<string> _names = PerMinute(TriesForName);
    private readonly PartitionedRateLimiter<string> _places = PerMinute(TriesFromPlace);
    private long _failures;

    /// <value>Failed sign-ins of any kind since the portal started.</value>
    public long Failures => Interlocked.Read(ref _failures);

    public static PartitionedRateLimiter<string> PerMinute(int permits) => PartitionedRateLimiter.Create<string, string>(
        key => RateLimitPartition.GetSlidingWindowLimiter(key, _ => new SlidingWindowRateLimiterOptions
        {
            PermitLimit = permits,
            Window = TimeSpan.FromMinutes(1),
            SegmentsPerWindow = 6,
            QueueLimit = 0,
        }),
        StringComparer.Ordinal);

    public bool MayTry(string name, string address)
    {
        var place = Callers.PlaceOf(address);
        using var byPlace = _places.AttemptAcquire(place);
        if (!byPlace.IsAcquired)
            return false;
        using var byName = _names.AttemptAcquire($"{place} {Data.TextLimit.Cut(name, MaxName).ToUpperInvariant()}");
        return byName.IsAcquired;
    }

    public void Failed() => Interlocked.Increment(ref _failures);

    public void Dispose()
    {
        _names.Dispose();
        _places.Dispose();
    }
}
