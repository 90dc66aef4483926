using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Cloud;

/// <summary>How often attach commands run, which decides how many requests a cloud's API gets.</summary>
internal static class AttachTiming
{
    /// <summary>Before a check is repeated that may have met a passing fault, or an API that has not caught up with a change.</summary>
    public static readonly TimeSpan SecondLook = TimeSpan.FromSeconds(1);

    private const int LongestRetrySeconds = 30;

    /// <summary>So many checks after an attach, and so many retries, ignore the budget: the providers allow bursts.</summary>
    private const int PromptChecks = 3, PromptRetries = 10;

    /// <summary>An attach and its check take up to six requests, which at this pace stay below the provider's whole limit.</summary>
    private const int IntervalsPerRetry = 4;

    public static TimeSpan Retry(ClusterTopology topology, IpResource vip, int failures)
    {
        var usual = TimeSpan.FromSeconds(Math.Min(failures, LongestRetrySeconds));
        return failures > PromptRetries && CloudBudget.Of(vip)?.FairInterval(topology) * IntervalsPerRetry is { } paced && paced > usual
            ? paced
            : usual;
    }

    /// <param name="checks">Since the last attach. A late call of the previous owner lands during the first ones.</param>
    public static TimeSpan OwnerInterval(ClusterTopology topology, IpResource vip, long checks) =>
        checks < PromptChecks ? TimeSpan.FromMilliseconds(vip.MonitorIntervalMs) : CloudBudget.CheckInterval(topology, vip);

    public static TimeSpan StandbyInterval(ClusterTopology topology, IpResource vip, int standbys) =>
        CloudBudget.CheckInterval(topology, vip) * CloudBudget.OwnerChecksPerStandbyCheck * Math.Max(2, standbys);
}
