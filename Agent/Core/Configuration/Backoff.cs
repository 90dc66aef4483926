using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>When a group that has no candidate left is tried again on a node where it failed.</summary>
internal static class Backoff
{
    /// <summary>A group that has run this long starts with the shortest delay again.</summary>
    public static readonly TimeSpan Stable = TimeSpan.FromMinutes(1);

    private const int LongestSeconds = 30;

    public static int Threshold(Group group) => Math.Max(1, group.MigrationThreshold);

    /// <summary>1 s at the migration threshold, doubled with each failure beyond it.</summary>
    public static TimeSpan Delay(Group group, int failures) => Delay(failures - Threshold(group));

    /// <summary>1 s, doubled with each retry that has failed.</summary>
    public static TimeSpan Delay(int retries) => TimeSpan.FromSeconds(Math.Min(LongestSeconds, 1 << Math.Clamp(retries, 0, 5)));
}
