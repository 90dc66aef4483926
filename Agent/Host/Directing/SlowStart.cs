using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Gives returning real servers a share of the new connections that grows in tenths. Pure.</summary>
internal static class SlowStart
{
    /// <summary>More steps would lengthen wrr's cycle, in which it serves the heavier servers first.</summary>
    private const uint Steps = 10;

    /// <summary>These spread connections without regard to the client, so wrr can stand in for them.</summary>
    private static readonly string[] Replaceable = ["rr", "wrr", "lc", "wlc", "sed", "nq"];

    /// <param name="progress">For each returning server, the part of its slow start that has passed, from 0 to 1.</param>
    public static IpvsServiceEntry Apply(IpvsServiceEntry entry, IReadOnlyDictionary<IpvsDestinationKey, double> progress)
    {
        if (progress.Count == 0)
            return entry;

        // A least-connection scheduler prefers a server without connections at any weight, so only wrr keeps to a share.
        var rotating = Replaceable.Contains(entry.Service.Scheduler, StringComparer.Ordinal) ? Rotating(entry, progress) : entry;
        return rotating with { Destinations = [.. rotating.Destinations.Select(server => Ramped(server, progress))] };
    }

    /// <summary>The same shares under wrr, with weights that can be divided into steps.</summary>
    private static IpvsServiceEntry Rotating(IpvsServiceEntry entry, IReadOnlyDictionary<IpvsDestinationKey, double> progress)
    {
        var ignoresWeights = entry.Service.Scheduler is "rr" or "lc";
        var isCoarse = ignoresWeights || entry.Destinations.Any(server => progress.ContainsKey(server.Key) && server.Weight < Steps);
        var factor = isCoarse ? Steps : 1;
        return new(entry.Service with { Scheduler = "wrr" }, [.. entry.Destinations.Select(Scaled)]);

        IpvsDestination Scaled(IpvsDestination server)
        {
            var weight = ignoresWeights ? Math.Min(server.Weight, 1) : server.Weight;
            return server with { Weight = (uint)Math.Min(int.MaxValue, (long)weight * factor) };
        }
    }

    private static IpvsDestination Ramped(IpvsDestination server, IReadOnlyDictionary<IpvsDestinationKey, double> progress)
    {
        if (!progress.TryGetValue(server.Key, out var passed))
            return server;
        var step = (long)(passed * Steps);
        return server with { Weight = (uint)Math.Max(1, server.Weight * step / Steps) };
    }
}
