using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <summary>Keeps the devices of routed VIPs, and polls the routing daemon on a thread of its own. Safe from any thread.</summary>
/// <param name="changed">The conditions have changed. Must not block.</param>
internal sealed class RoutingWatch(string node, IKernel kernel, AddressKeeper keeper, AnycastVips anycast, EventLog events, Action changed)
    : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly Findings Nothing = new(RouteHealth.Unknown, RouteHealth.Unknown, null, [], Exports.Unknown);

    private readonly ExportCheck _exports = new();
    private readonly PolicyTest _policy = new(kernel);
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
        var own = topology.Groups.Where(group => Planner.IsCandidate(topology, group, node)).ToList();
        var vips = topology.Groups.SelectMany(BgpRouting.VipsOf).Select(vip => (vip.Address, IPAddress.Parse(vip.Address))).ToList();
        var wanted = _wanted = topology.Routing is { } routing && vips.Count > 0
            ? new Wanted(routing, vips, IsCandidate: own.SelectMany(BgpRouting.VipsOf).Any()) : null;
        if (wanted is { IsCandidate: true })
        {
            keeper.Claims.Routing = wanted.Routing;
            KeepDevices();
        }

        _policy.Follow(topology.Routing, [.. own.Where(group => !group.OnEveryMember).SelectMany(AddressesOf).Distinct()]);
        if (wanted is not null && _worker is null)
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

    /// <summary>A VIP that lacks a session is left to <see cref="Conditions"/>, which knows when the session is back.</summary>
    public IEnumerable<DeliveryFact> FactsOf(Group group)
    {
        var found = _found;
        foreach (var vip in found.Report is null ? [] : AddressesOf(group))
        {
            var test = _policy.FactOf(group.Name, vip);
            var health = vip.AddressFamily == AddressFamily.InterNetwork ? found.Ipv4 : found.Ipv6;
            yield return !found.Exports.Held.Contains(vip) ? test
                : found.Exports.Announced?.Contains(vip) == true ? new(group.Name, DeliveryState.Delivered)
                : !found.Exports.Missing.Contains(vip) || health.State != ConditionState.Passing ? new(group.Name, DeliveryState.Awaited)
                : new(group.Name, DeliveryState.Undelivered, test.Reason ?? $"the routing daemon does not export {vip}");
        }
    }

    public void Dispose()
    {
        _worker?.Dispose();
        _policy.Dispose();
    }

    private static IEnumerable<IPAddress> AddressesOf(Group group) => BgpRouting.VipsOf(group).Select(vip => IPAddress.Parse(vip.Address));

    private void Poll()
    {
        var (before, next) = (_found, LeaseClock.Now + Interval);
        var after = _found = _wanted is not { } wanted ? Nothing : wanted.IsCandidate ? Look(wanted, before) : LookForStrays(wanted);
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
        HashSet<IPAddress> held =
        [
            .. keeper.Held.Where(RouteClaims.IsRouted).Select(vip => vip.Address),
            .. anycast.Reports.Where(vip => vip.Set).Select(vip => IPAddress.Parse(vip.Address)),
        ];
        var exports = _exports.Look(wanted.Routing, reading, held, wanted.Vips.Select(vip => vip.Address));
        LogRoutes(exports.Announced?.ToList() ?? _announced);
        return new(
            before.Ipv4.After(refusal ?? reading.Lack(ipv6: false), LeaseClock.Now),
            before.Ipv6.After(refusal ?? reading.Lack(ipv6: true), LeaseClock.Now),
            new RoutingReport(reading.Trouble is null, [.. reading.Sessions.Select(session => session.Report)], reading.Unknown,
                wanted.AsWritten(exports.Missing))
            {
                Announced = exports.Announced is { } announced ? wanted.AsWritten(announced) : null,
                Stray = exports.Stray.Count > 0 ? wanted.AsWritten(exports.Stray) : null,
            },
            [.. reading.Sessions.Where(session => session.GracefulRestart)
                .Select(session => NodeWarning.Of(NodeWarning.GracefulRestart, $"{session.Report.Name}"))],
            exports);
    }

    /// <summary>A node that may hold no routed VIP needs no daemon, but it may have one from an earlier role.</summary>
    private Findings LookForStrays(Wanted wanted)
    {
        if (wanted.Routing.Daemon is not (BgpDaemon.Bird or BgpDaemon.Frr) || !File.Exists(RoutingDaemon.SocketOf(wanted.Routing)))
            return Nothing;
        var reading = DaemonReading.Take(wanted.Routing);
        var stray = wanted.AsWritten(_exports.Look(wanted.Routing, reading, [], wanted.Vips.Select(vip => vip.Address)).Stray);
        return stray.Count == 0 ? Nothing : Nothing with { Report = new(Answers: true, [], reading.Unknown, []) { Stray = stray } };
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

    /// <param name="Vips">All routed VIPs of the cluster.</param>
    /// <param name="IsCandidate">This node may hold one of them.</param>
    private sealed record Wanted(BgpRouting Routing, List<(string Text, IPAddress Address)> Vips, bool IsCandidate)
    {
        public List<string> AsWritten(HashSet<IPAddress> some) =>
            [.. Vips.Where(vip => some.Contains(vip.Address)).Select(vip => vip.Text)];
    }

    private sealed record Findings(
        RouteHealth Ipv4, RouteHealth Ipv6, RoutingReport? Report, IReadOnlyList<string> Warnings, Exports Exports);
}
