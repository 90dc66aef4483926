using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Traffic;

/// <summary>Samples the directors' reports, and adds the samples up by minute, service and director.</summary>
public sealed class TrafficMeter
{
    public const int SampleSeconds = 10;

    private readonly Dictionary<(Guid Cluster, string Service, string Node, DateTimeOffset Minute), TrafficSum> _minutes = [];
    private Dictionary<(Guid Cluster, string Service, string Node), ServiceMeter> _meters = [];
    private long _lastSlot = -1;

    /// <summary>Takes at most one sample in each <see cref="SampleSeconds"/>.</summary>
    /// <param name="isOurs">Whether to sample this node of this cluster.</param>
    public void Sample(IEnumerable<ClusterStatus> clusters, DateTimeOffset now, Func<Guid, string, bool> isOurs)
    {
        var slot = now.ToUnixTimeSeconds() / SampleSeconds;
        if (slot == _lastSlot)
            return;
        _lastSlot = slot;
        // A director that is not sampled now loses its baseline, so that what it counted unseen does not land in one minute.
        var earlier = _meters;
        _meters = new(earlier.Count);
        foreach (var status in clusters)
        {
            var ours = status.Nodes.Where(n => isOurs(status.Cluster.Id, n.Name));
            foreach (var node in ours.Where(n => n.Report is { Table.Services.Count: > 0 } && Freshness.IsFresh(n, now)))
                Sample(status, node.Report!, earlier, now);
        }
    }

    /// <summary>Hands over the minutes that began before this time.</summary>
    public IReadOnlyList<TrafficRow> Drain(DateTimeOffset before)
    {
        var rows = new List<TrafficRow>();
        foreach (var (key, sum) in _minutes.Where(m => m.Key.Minute < before).ToList())
        {
            rows.Add(new(key.Cluster, key.Service, key.Minute, key.Node, sum.Samples, sum.Write()));
            _minutes.Remove(key);
        }

        return rows;
    }

    private void Sample(
        ClusterStatus status, NodeReport report, Dictionary<(Guid, string, string), ServiceMeter> earlier, DateTimeOffset now)
    {
        var declared = status.Topology.VirtualServices.ToLookup(s => s.Name, StringComparer.Ordinal);
        var checks = report.Checks.ToLookup(c => c.Service, StringComparer.Ordinal);
        foreach (var service in report.Table.Services.Where(s => s.Name is not null && declared.Contains(s.Name)))
        {
            var key = (status.Cluster.Id, service.Name!, report.Node);
            var meter = earlier.GetValueOrDefault(key) ?? new();
            if (!_meters.TryAdd(key, meter))
                continue;
            var owns = Owns(status.Topology, report, declared[service.Name!].First());
            var hadClients = meter.GetsClients;
            meter.GetsClients = owns || report.HeldAddresses().Contains(declared[service.Name!].First().Address, StringComparer.Ordinal);
            if (meter.Take(report, service) is not [var (_, total), ..] rates)
                continue;
            // A standby that is also a real server counts again what the owner has forwarded to it.
            if (!meter.GetsClients && !hadClients)
                continue;
            // An idle former owner says nothing about the service: counting its zeros would hide that the owner is not reporting.
            if (!owns && total.InPackets == 0)
                continue;
            var minute = (status.Cluster.Id, service.Name!, report.Node, TrafficPeriods.Floor(now, TrafficPeriods.Minute));
            if (!_minutes.TryGetValue(minute, out var sum))
                _minutes[minute] = sum = new();
            sum.Sampled(now.Second / SampleSeconds);
            // Connection sync gives every director the same connections, so only the owner's count while there is one.
            var countsActive = owns || !status.Nodes.Any(n =>
                Freshness.IsFresh(n, now) && Owns(status.Topology, n.Report!, declared[service.Name!].First()));
            foreach (var (name, values) in rates)
                sum.Add(name, countsActive ? values : values with { Active = 0 });
            foreach (var check in checks[service.Name!].Where(c => c.State != CheckState.Unknown))
                sum.Add(check.RealServer, Checked(check));
        }
    }

    private static TrafficValues Checked(CheckReport check) => check is { State: CheckState.Up, DurationMs: >= 0 and < 1e9 }
        ? default(TrafficValues) with { Checked = 1, Passed = 1, CheckMs = (float)check.DurationMs }
        : default(TrafficValues) with { Checked = 1 };

    /// <summary>A service without a group is served wherever its address is, or by every director if no group holds that.</summary>
    private static bool Owns(ClusterTopology topology, NodeReport report, VirtualService service) =>
        TrafficMarks.GroupOf(topology, service) is not { } group
        || report.WithWatchedGroups().Runs(group.Name);
}
