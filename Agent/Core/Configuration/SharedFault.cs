using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>A condition fails on all nodes at once, as when a backend that they share does. Connections can outlast that.</summary>
internal static class SharedFault
{
    private const int MarginMs = 500;
    private const int LongestLagMs = 3_000;

    /// <summary>A leader's condition also fails everywhere during a switchover, after which clients must reconnect at once.</summary>
    public static bool MayPass(Group group) => group is { Disabled: false, Conditions: [_, ..] conditions }
        && conditions.All(condition => condition.Leader != true) && group.Resources.All(r => r.Has(ResourceTraits.NetworkOnly));

    /// <summary>How much later than another a node may notice the fault or the recovery.</summary>
    public static TimeSpan Lag(Group group) =>
        TimeSpan.FromMilliseconds(Math.Min(LongestLagMs, group.Conditions!.Max(condition => condition.IntervalMs) + MarginMs));
}
