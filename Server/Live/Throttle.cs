namespace ClusterPortal.Server.Live;

/// <summary>
/// Spaces out something that is repeated. After a quiet time the first few turns follow each other quickly, because one change is
/// usually followed by its answers. Not thread-safe.
/// </summary>
public sealed class Throttle(TimeProvider time)
{
    private const int Burst = 5;

    private long? _lastAt;

    /// <summary>How long after the last turn the turns so far are paid for.</summary>
    private TimeSpan _owed;

    private TimeSpan _pause;

    /// <value>Until the next turn; zero or less: now.</value>
    public TimeSpan Wait => _lastAt is { } at ? _pause - time.GetElapsedTime(at) : TimeSpan.Zero;

    /// <summary>Records a turn.</summary>
    /// <param name="every">The pause in the long run. In a burst it is a fifth of that.</param>
    public void Turn(TimeSpan every)
    {
        var left = _lastAt is { } at ? _owed - time.GetElapsedTime(at) : TimeSpan.Zero;
        var credit = (Burst - 1) * every;
        _owed = TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, credit.Ticks)) + every; // turns taken early never lengthen the pause
        (_lastAt, _pause) = (time.GetTimestamp(), TimeSpan.FromTicks(Math.Max(every.Ticks / Burst, (_owed - credit).Ticks)));
    }
}
