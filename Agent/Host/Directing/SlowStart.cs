using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Raises the weights of returning real servers in tenths. Pure. It leaves the scheduler alone, even one that ignores weights,
/// because the kernel refuses new connections while it changes a scheduler.
/// </summary>
internal static class SlowStart
{
    /// <summary>More steps would lengthen wrr's cycle, in which it serves the heavier servers first.</summary>
    private const uint Steps = 10;

    /// <param name="progress">For each returning server, the part of its slow start that has passed, from 0 to 1.</param>
    public static IpvsServiceEntry Apply(IpvsServiceEntry entry, IReadOnlyDictionary<IpvsDestinationKey, double> progress)
    {
        if (progress.Count == 0)
            return entry;

        var isCoarse = entry.Destinations.Any(server => progress.ContainsKey(server.Key) && server.Weight < Steps);
        var servers = isCoarse && ReadsOnlyRatios(entry.Service.Scheduler) ? entry.Destinations.Select(Scaled) : entry.Destinations;
        return entry with { Destinations = [.. servers.Select(server => Ramped(server, progress))] };
    }

    /// <summary>Under a hash, larger weights could send the clients of the other servers elsewhere.</summary>
    private static bool ReadsOnlyRatios(string scheduler) => scheduler is "wrr" or "wlc" or "sed" or "nq";

    private static IpvsDestination Scaled(IpvsDestination server) =>
        server with { Weight = (uint)Math.Min(int.MaxValue, (long)server.Weight * Steps) };

    private static IpvsDestination Ramped(IpvsDestination server, IReadOnlyDictionary<IpvsDestinationKey, double> progress)
    {
        if (!progress.TryGetValue(server.Key, out var passed))
            return server;
        var step = (long)(passed * Steps);
        return server with { Weight = (uint)Math.Max(1, server.Weight * step / Steps) };
    }
}
