using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Events;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Bgp;

/// <summary>Keeps the devices of routed VIPs, and polls the routing daemon on a thread of its own. Safe from any thread.</summary>
/// <param name="changed">The conditions have changed. Must not block.</param>
internal sealed class RoutingWatch(string node, IKernel kernel, AddressKeeper keeper, AnycastVips anycast, EventLog events, Action changed)
    : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly Findings Nothing = new(RouteHealth.Unknown, RouteHealth.Unknown, null, []);

    private readonly ExportCheck _exports = new();
    private volatile Wanted? _wanted;
    private volatile Findings _found = Nothing;
    private List<IPAddress> _announced = [];
    private Worker? _worker;

    /// <value>Null: the node may hold no routed VIP, or does not ask its daemon.</value>
    public RoutingReport? Report => _found.Report;

    public IReadOnlyList<string> Warnings => _found.Warnings;

    /// <summary>Call it before the conditions and the loop get the topology, because they expect the devices.</summary>
    public void Follow(ClusterTopology topology)
    {
        var vips = topology.Groups.Where(group => Planner.IsCandidate(topology, group, node)).SelectMany(BgpRouting.VipsOf)
            .Select(vip => (vip.Address, IPAddress.Parse(vip.Address))).ToList();
        var wanted = _wanted = topology.Routing is { } routing && vips.Count > 0 ? new Wanted(routing, vips) : null;
        if (wanted is null)
            return;
        keeper.Claims.Seconds = wanted.Routing.ClaimSeconds;
        KeepDevices();
        if (_worker is null)
            (_worker = new Worker("routing")).Post(Poll);
    }

    /// <summary>At most one for each group, and only while something is amiss.</summary>
    public IEnumerable<ConditionReport> Conditions(IReadOnlyList<Group> groups)
    {
        var found = _found;
        return groups.SelectMany(group => BgpRouting.VipsOf(group)
            .Select(vip => (vip.Name, Health: vip.Address.Contains(':', StringComparison.Ordinal) ? found.Ipv6 : found.Ipv4))
            .Where(vip => vip.Health.State != ConditionState.Passing).OrderBy(vip => vip.Health.State != ConditionState.Failing).Take(1)
            .Select(vip => new ConditionReport
            {
                Group = group.Name,
                Name = vip.Name,
                Kind = ConditionReport.RoutingKind,
                State = vip.Health.State,
                RulesOut = vip.Health.State == ConditionState.Failing,
                Detail = Sentence.Text(vip.Health.Detail),
            }));
    }

    public void Dispose() => _worker?.Dispose();

    private void Poll()
    {
        var (before, next) = (_found, LeaseClock.Now + Interval);
        var after = _found = _wanted is { } wanted ? Look(wanted, before) : Nothing;
        if (after.Report is null)
            LogRoutes([]);
        foreach (var peering in after.Report?.Peerings ?? [])
        {
            if (before.Report?.Peerings.FirstOrDefault(old => old.Name == peering.Name)?.IsUp() == !peering.IsUp())
            {
                events.Emit(peering.IsUp() ? EventKind.PeeringUp : EventKind.PeeringDown,
                    peering.IsUp() ? EventSeverity.Info : EventSeverity.Warning, ("peering", peering.Name));
            }
        }

        if ((before.Ipv4.State, before.Ipv6.State) != (after.Ipv4.State, after.Ipv6.State))
            changed();
        _worker!.PostAt(next, Poll);
    }

    private Findings Look(Wanted wanted, Findings before)
    {
        var refusal = KeepDevices();
        if (wanted.Routing.Daemon == BgpDaemon.Other)
        {
            _announced = []; // unknown from here on, which is no withdrawal
            return Nothing with { Ipv4 = before.Ipv4.After(refusal, LeaseClock.Now), Ipv6 = before.Ipv6.After(refusal, LeaseClock.Now) };
        }

        var reading = DaemonReading.Take(wanted.Routing);
        List<IPAddress> held =
        [
            .. keeper.Held.Where(RouteClaims.IsRouted).Select(vip => vip.Address),
            .. anycast.Reports.Where(vip => vip.Set).Select(vip => IPAddress.Parse(vip.Address)),
        ];
        var missing = _exports.Missing(wanted.Routing, reading, held);
        LogRoutes(_exports.Confirmed(held) ?? _announced);
        return new(
            before.Ipv4.After(refusal ?? reading.Lack(ipv6: false), LeaseClock.Now),
            before.Ipv6.After(refusal ?? reading.Lack(ipv6: true), LeaseClock.Now),
            new RoutingReport(reading.Trouble is null, [.. reading.Sessions.Select(session => session.Report)], reading.Unknown,
                [.. wanted.Vips.Where(vip => missing.Contains(vip.Address)).Select(vip => vip.Text)]),
            [.. reading.Sessions.Where(session => session.GracefulRestart)
                .Select(session => NodeWarning.Of(NodeWarning.GracefulRestart, $"{session.Report.Name}"))]);
    }

    private void LogRoutes(List<IPAddress> announced)
    {
        AddressEvents.Emit(events, EventKind.RouteWithdrawn, EventSeverity.Info, _announced.Except(announced).ToList());
        AddressEvents.Emit(events, EventKind.RouteAnnounced, EventSeverity.Info, announced.Except(_announced).ToList());
        _announced = announced;
    }

    private Sentence? KeepDevices()
    {
        try
        {
            kernel.Links.KeepDummy(BgpRouting.RouteDevice);
            kernel.Links.KeepDummy(BgpRouting.ClaimDevice);
            SilentVips.KeepDevice(kernel);
            return null;
        }
        catch (KernelException e)
        {
            return e.Said;
        }
    }

    private sealed record Wanted(BgpRouting Routing, List<(string Text, IPAddress Address)> Vips);

    private sealed record Findings(RouteHealth Ipv4, RouteHealth Ipv6, RoutingReport? Report, IReadOnlyList<string> Warnings);
}
