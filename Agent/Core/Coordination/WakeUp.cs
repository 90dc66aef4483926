using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Collects the earliest time at which the coordinator has to evaluate again, even if no input arrives.</summary>
internal sealed class WakeUp
{
    public Instant Time { get; private set; } = Instant.Never;

    public void Reset() => Time = Instant.Never;

    public void By(Instant time) => Time = Instant.Min(Time, time);
}
