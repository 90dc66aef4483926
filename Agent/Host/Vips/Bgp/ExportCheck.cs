using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <param name="Announced">Held and exported. Null: the daemon does not list its routes in time, which proves no outage.</param>
/// <param name="Missing">Held, and not exported for a while.</param>
/// <param name="Stray">Not held, and exported for a while as the node's own route.</param>
internal sealed record Exports(HashSet<IPAddress> Held, HashSet<IPAddress>? Announced, HashSet<IPAddress> Missing, HashSet<IPAddress> Stray)
{
    public static readonly Exports Unknown = new([], null, [], []);
}

/// <summary>Compares the VIPs that the daemon exports with those that the node holds. For one thread.</summary>
internal sealed class ExportCheck
{
    /// <summary>The daemon walks its whole table for the answer, so it is asked more often only while something changes.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>For the daemon to notice an address and send its update.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    /// <summary>Longer, because the new owner's claim covers a late withdrawal.</summary>
    private static readonly TimeSpan StrayGrace = TimeSpan.FromSeconds(5);

    /// <summary>Since when each VIP is missing (true) or stray (false).</summary>
    private Dictionary<(IPAddress Vip, bool IsHeld), Instant> _wrong = [];
    private Exports _last = Exports.Unknown;
    private List<PeeringReport> _asked = [];
    private Instant _askAt = Instant.Past;

    /// <param name="vips">All routed VIPs of the cluster.</param>
    public Exports Look(BgpRouting routing, DaemonReading reading, HashSet<IPAddress> held, IEnumerable<IPAddress> vips)
    {
        var now = LeaseClock.Now;
        var up = reading.Sessions.Select(session => session.Report).Where(peering => peering.IsUp()).ToList();
        if (now < _askAt && up.SequenceEqual(_asked) && held.SetEquals(_last.Held) && _wrong.Count == _last.Stray.Count)
            return _last;
        (_asked, _askAt) = (up, now + Interval);
        if ((up.Count == 0 ? [] : RoutingDaemon.Query(routing, daemon => up.SelectMany(daemon.Exports).ToList(), out _)) is not { } routes)
        {
            _wrong = [];
            return _last = Exports.Unknown with { Held = held };
        }

        var announced = routes.Select(route => route.Host).Where(held.Contains).ToHashSet();
        var stray = routes.Where(route => !route.IsLearned).Select(route => route.Host).Intersect(vips).Except(held);
        _wrong = held.Except(announced).Concat(stray).Select(vip => (vip, held.Contains(vip)))
            .ToDictionary(key => key, key => _wrong.GetValueOrDefault(key, now));
        return _last = new(held, announced, Lasting(isHeld: true, Grace), Lasting(isHeld: false, StrayGrace));

        HashSet<IPAddress> Lasting(bool isHeld, TimeSpan grace) =>
            [.. _wrong.Where(one => one.Key.IsHeld == isHeld && now >= one.Value + grace).Select(one => one.Key.Vip)];
    }
}
