using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Server.Live.Traffic;

/// <summary>Turns the counters of one service on one director into rates. Counters of different directors are never compared.</summary>
internal sealed class ServiceMeter
{
    /// <summary>A director reads a very large table only now and then; its last rates stand for this long.</summary>
    private static readonly TimeSpan OldestReading = TimeSpan.FromMinutes(2);

    private (string Incarnation, DateTimeOffset ReadAt, double UptimeMs, ServiceReport Service)? _last;
    private List<(string Name, TrafficValues Rates)> _rates = [];

    /// <value>Clients reached this director at the last sample.</value>
    public bool GetsClients { get; set; }

    /// <summary>The rates between the last two readings, the whole service's first; empty while they are not known.</summary>
    public IReadOnlyList<(string Name, TrafficValues Rates)> Take(NodeReport report, ServiceReport service)
    {
        var readAt = service.ReadAt ?? report.At;
        var age = report.At - readAt;
        if (service.Statistics is null || age > OldestReading)
        {
            _last = null;
            return [];
        }

        if (_last is { } same && (same.Incarnation, same.ReadAt) == (report.Incarnation, readAt))
            return _rates;
        // The agent's uptime, because its wall clock may be stepped. An observer takes no part in a cluster, and reports none.
        var uptimeMs = report.CutOver is { Observing: true } ? readAt.ToUnixTimeMilliseconds() : report.UptimeMs - age.TotalMilliseconds;
        _rates = _last is { } last && last.Incarnation == report.Incarnation && uptimeMs > last.UptimeMs
            ? Rates(last.Service, service, (uptimeMs - last.UptimeMs) / 1000)
            : [];
        _last = (report.Incarnation, readAt, uptimeMs, service);
        return _rates;
    }

    private static List<(string, TrafficValues)> Rates(ServiceReport before, ServiceReport now, double seconds)
    {
        var earlier = new Dictionary<string, IpvsStatistics?>(before.Destinations.Count, StringComparer.Ordinal);
        foreach (var server in before.Destinations)
            earlier[server.Remote] = server.Statistics;
        var active = now.Destinations.Sum(d => (float)d.ActiveConnections);
        List<(string, TrafficValues)> rates = [(TrafficSum.Service, Rate(before.Statistics, now.Statistics, seconds, active))];
        foreach (var server in now.Destinations)
        {
            var last = earlier.GetValueOrDefault(server.Remote);
            rates.Add((server.Remote, Rate(last, server.Statistics, seconds, server.ActiveConnections)));
        }

        return rates;
    }

    private static TrafficValues Rate(IpvsStatistics? before, IpvsStatistics? now, double seconds, float active)
    {
        // A real server that returns to the table may bring its old counters along, so its first reading only sets the baseline.
        if (before is null || now is null)
            return default(TrafficValues) with { Active = active };
        var wasReset = now.Connections < before.Connections || now.InPackets < before.InPackets || now.OutPackets < before.OutPackets
            || now.InBytes < before.InBytes || now.OutBytes < before.OutBytes;
        return new(
            PerSecond(before.Connections, now.Connections), PerSecond(before.InPackets, now.InPackets),
            PerSecond(before.OutPackets, now.OutPackets), PerSecond(before.InBytes, now.InBytes), PerSecond(before.OutBytes, now.OutBytes),
            active);

        float PerSecond(ulong from, ulong to) => (float)((wasReset ? to : to - from) / seconds);
    }
}
