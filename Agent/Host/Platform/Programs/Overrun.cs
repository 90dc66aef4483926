using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;

namespace ClusterPortal.Agent.Host.Platform.Programs;

/// <summary>Lets work go on past its timeout, which then counts from its last progress.</summary>
/// <param name="hasProgressed">Since the previous call.</param>
public sealed class Overrun(Func<bool> hasProgressed)
{
    /// <summary>However well it progresses.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromDays(1);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <value>While it is false, only the plain timeout counts.</value>
    public Func<bool> IsAllowed { get; init; } = () => true;

    /// <summary>False: the time is over, and the work has not ended.</summary>
    /// <param name="endsWithin">Waits for the work's end, for at most the given time.</param>
    public bool Await(Func<TimeSpan, bool> endsWithin, TimeSpan timeout, CancellationToken cancellation = default)
    {
        var began = LeaseClock.Now;
        var progressedAt = began;
        while (!endsWithin(Interval < timeout ? Interval : timeout))
        {
            if (hasProgressed())
                progressedAt = LeaseClock.Now;
            var since = IsAllowed() ? progressedAt : began;
            if (cancellation.IsCancellationRequested || LeaseClock.Now >= Instant.Min(since + timeout, began + Longest))
                return false;
        }

        return true;
    }
}
