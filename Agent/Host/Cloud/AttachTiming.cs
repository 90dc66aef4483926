using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cloud;

/// <summary>How often attach commands run, which decides how many requests a cloud's API gets.</summary>
internal static class AttachTiming
{
    /// <summary>Before a check is repeated that may have met a passing fault, or an API that has not caught up with a change.</summary>
    public static readonly TimeSpan SecondLook = TimeSpan.FromSeconds(1);

    private const int LongestRetrySeconds = 30;

    public static TimeSpan Retry(int failures) => TimeSpan.FromSeconds(Math.Min(failures, LongestRetrySeconds));

    /// <summary>All standbys together make at most a third as many requests as the owner.</summary>
    public static TimeSpan StandbyInterval(IpResource vip, int standbys) =>
        TimeSpan.FromMilliseconds(vip.MonitorIntervalMs) * 3 * Math.Max(2, standbys);
}
