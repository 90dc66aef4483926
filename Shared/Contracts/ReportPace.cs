namespace ClusterPortal.Shared.Contracts;

/// <summary>How often an agent speaks while its state stays the same. A change of state is always reported at once.</summary>
/// <param name="AliveMs">The longest time between two messages; <see cref="IAgentHub.Alive"/> fills the gaps.</param>
/// <param name="CountersMs">The longest time between two whole reports.</param>
public sealed record ReportPace(int AliveMs, int CountersMs)
{
    /// <summary>Until the portal says otherwise.</summary>
    public static ReportPace EverySecond { get; } = new(1_000, 1_000);
}
