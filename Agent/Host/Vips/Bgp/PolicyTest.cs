using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <summary>
/// Finds the VIPs that the daemon would not export, without announcing them. It has its own thread, so that a slow answer does not delay
/// the watch of the sessions. Safe from any thread.
/// </summary>
internal sealed class PolicyTest(IKernel kernel) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>A fault counts when it is seen twice, because a test may meet a reload.</summary>
    private static readonly TimeSpan SecondLook = TimeSpan.FromSeconds(1);

    private readonly TestRoutes _routes = new(kernel);
    private volatile Wanted? _wanted;

    /// <summary>By VIP, why it would not be exported, or null. An untested VIP is absent.</summary>
    private volatile Dictionary<IPAddress, Fault?> _results = [];
    private HashSet<IPAddress> _failedLast = [];
    private Worker? _worker;

    public void Follow(BgpRouting? routing, IReadOnlyList<IPAddress> vips)
    {
        _wanted = routing is { Daemon: BgpDaemon.Bird or BgpDaemon.Frr } && vips.Count > 0 ? new(routing, vips) : null;
        if (_wanted is not null && _worker is null)
            (_worker = new Worker("export policy")).Post(Poll);
    }

    public DeliveryFact FactOf(string group, IPAddress vip) => !_results.TryGetValue(vip, out var fault)
        ? new(group, DeliveryState.Untested)
        : new(group, fault is null ? DeliveryState.Able : DeliveryState.Unable, fault?.Reason) { IsGuess = fault?.IsGuess == true };

    public void Dispose() => _worker?.Dispose();

    private void Poll()
    {
        var wanted = _wanted;
        if (wanted?.Routing.Daemon != BgpDaemon.Bird)
            _routes.Keep([], present: null);
        var found = wanted is null ? [] : Test(wanted);
        _results = found.Where(one => one.Value is null || _failedLast.Contains(one.Key)).ToDictionary();
        _failedLast = [.. found.Where(one => one.Value is not null).Select(one => one.Key)];
        _worker!.PostAt(LeaseClock.Now + (_results.Count < found.Count ? SecondLook : Interval), Poll);
    }

    private Dictionary<IPAddress, Fault?> Test(Wanted wanted)
    {
        var peerings = DaemonReading.Take(wanted.Routing).Sessions.Select(session => session.Report).Where(one => one.IsUp()).ToList();
        if (peerings.Count == 0)
            return [];
        return wanted.Routing.Daemon == BgpDaemon.Frr && Frr.ZebraTrouble(wanted.Routing) is { } trouble
            ? wanted.Vips.ToDictionary(vip => vip, Fault? (_) => new(trouble, IsGuess: false))
            : RoutingDaemon.Query(wanted.Routing, daemon => Test(daemon, peerings, wanted.Vips), out _) ?? [];
    }

    /// <summary>One session that would export a VIP is enough, as it is for the owner.</summary>
    private Dictionary<IPAddress, Fault?> Test(RoutingDaemon daemon, List<PeeringReport> peerings, IReadOnlyList<IPAddress> vips)
    {
        _routes.Keep(vips, (daemon as Bird)?.LearnedTestRoutes());
        var found = new Dictionary<IPAddress, Fault?>();
        foreach (var family in vips.GroupBy(vip => vip.AddressFamily))
        {
            var carriers = peerings.FindAll(peering => peering.Carries(family.First().ToString()));
            var rejected = family.ToHashSet();
            foreach (var peering in carriers.TakeWhile(_ => rejected.Count > 0))
                rejected.IntersectWith(daemon.WouldReject(peering, [.. rejected]));
            var names = string.Join(", ", carriers.Select(peering => peering.Name));
            foreach (var vip in family.Where(_ => carriers.Count > 0))
            {
                found[vip] = !rejected.Contains(vip) ? null
                    : new($"the routing daemon's policy does not export {vip} to {names}", daemon is Bird { HasGuessed: true });
            }
        }

        return found;
    }

    private sealed record Fault(Sentence Reason, bool IsGuess);

    private sealed record Wanted(BgpRouting Routing, IReadOnlyList<IPAddress> Vips);
}
