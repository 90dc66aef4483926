using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Bgp;

/// <summary>Finds the held VIPs that the daemon does not export. For one thread.</summary>
internal sealed class ExportCheck
{
    /// <summary>The daemon walks its whole table for the answer, so it is asked more often only while something is missing.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>For the daemon to notice an address and send its update.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private Dictionary<IPAddress, Instant> _missingSince = [];

    /// <summary>Null: the daemon lists its sessions, but not its routes in time. That proves no outage.</summary>
    private HashSet<IPAddress>? _exported = [];
    private List<PeeringReport> _asked = [];
    private Instant _askAt = Instant.Past;

    public HashSet<IPAddress> Missing(BgpRouting routing, DaemonReading reading, IReadOnlyList<IPAddress> held)
    {
        var now = LeaseClock.Now;
        var up = reading.Sessions.Select(session => session.Report).Where(peering => held.Count > 0 && peering.IsUp()).ToList();
        if (now >= _askAt || !up.SequenceEqual(_asked) || _exported?.IsSupersetOf(held) == false)
        {
            (_asked, _askAt) = (up, now + Interval);
            _exported = up.Count == 0 ? [] : RoutingDaemon.Query(routing, daemon => HostRoutes(up.SelectMany(daemon.Exports)), out _);
        }

        _missingSince = held.Distinct().Where(vip => _exported?.Contains(vip) == false)
            .ToDictionary(vip => vip, vip => _missingSince.GetValueOrDefault(vip, now));
        return [.. _missingSince.Where(vip => now >= vip.Value + Grace).Select(vip => vip.Key)];
    }

    /// <summary>Those that the daemon exported when it was last asked; null: it did not say.</summary>
    public List<IPAddress>? Confirmed(IEnumerable<IPAddress> held) => _exported is null ? null : [.. held.Where(_exported.Contains)];

    private static HashSet<IPAddress> HostRoutes(IEnumerable<IPNetwork> networks) =>
        [.. networks.Where(network => network.PrefixLength is 32 or 128).Select(network => network.BaseAddress)];
}
