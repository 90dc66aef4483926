using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Routines;

/// <summary>The driver's time, and the one thread on which its routines run.</summary>
public interface IRoutineClock
{
    Instant Now { get; }

    /// <summary>Also without a delay, the action runs only after the caller has returned.</summary>
    void After(TimeSpan delay, Action action);
}

public static class RoutineClock
{
    public static Routine Delay(this IRoutineClock clock, TimeSpan delay)
    {
        var wait = new Routine();
        clock.After(delay, wait.Complete);
        return wait;
    }
}
