using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Probes the interfaces of this node's VIPs when heartbeats go missing, and carries out what each <see cref="SwitchPort"/> decides.
/// Safe from any thread.
/// </summary>
internal sealed class DeadPorts(StatePart state, Func<IVipClient> openClient, AddressKeeper keeper) : IDisposable
{
    /// <summary>How often the routers are looked up, and asked whether they answer probes at all.</summary>
    private static readonly TimeSpan SurveyInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly PortSignals _signals = new(state.Signals);
    private Worker? _worker;
    private bool _isLooking;
    private ClusterTopology? _surveyedIn;
    private Instant _surveyAt;
    private volatile PeerReach _reach;

    /// <summary>Only the worker uses it.</summary>
    private List<ProbedPort> _ports = [];

    /// <summary>By VIP. Replaced, never changed.</summary>
    private volatile Dictionary<IPAddress, (ConditionState State, string Link)> _obstacles = [];

    /// <summary>Does not wait.</summary>
    public void Hear(NodeReport report, ClusterTopology topology)
    {
        _reach = PeerContact.ReachIn(report, topology);
        lock (_lock)
        {
            if (report.Peers.Any(peer => peer.Up) && _obstacles.Count == 0 && IsSurveyDue(topology))
            {
                _surveyedIn = topology;
                _surveyAt = LeaseClock.Now + SurveyInterval;
                (_worker ??= new("switch ports")).Post(() => Survey(topology));
            }

            if (_reach == PeerReach.Whole || _isLooking || _worker is null)
                return;
            _isLooking = true;
            var workedAt = LeaseClock.Now - TimeToNotice(report, topology.Timing);
            _worker.Post(() => Look(topology, workedAt));
        }
    }

    public VipObstacle? ObstacleTo(Group group)
    {
        var obstacles = _obstacles;
        foreach (var vip in obstacles.Count == 0 ? [] : group.Resources.OfType<IpResource>())
        {
            if (obstacles.TryGetValue(IPAddress.Parse(vip.Address), out var found))
                return new(vip.Name, found.State, GroupRunner.DeadPort(found.Link));
        }

        return null;
    }

    public void Dispose() => _worker?.Dispose();

    /// <summary>A peer is overdue after its first missed heartbeat, but a path or a peer is down only after a deadtime.</summary>
    private TimeSpan TimeToNotice(NodeReport report, Timing timing)
    {
        var isOnlyOverdue = _reach == PeerReach.Alone && report.Peers.Any(peer => peer.Up);
        return TimeSpan.FromMilliseconds((2 * timing.KeepaliveMs) + (isOnlyOverdue ? 0 : timing.DeadtimeMs));
    }

    private bool IsSurveyDue(ClusterTopology topology) => LeaseClock.Now >= _surveyAt || !ReferenceEquals(topology, _surveyedIn);

    /// <summary>A router that does not answer is left out, unless it did before and the port may have just died.</summary>
    private void Survey(ClusterTopology topology)
    {
        if (_obstacles.Count > 0)
            return; // a port has fallen silent since the survey was asked for
        _signals.Retire(LeaseClock.Now);
        try
        {
            using var client = openClient();
            var known = _ports.ConvertAll(port => port.Link.Router);
            var links = RouterLink.AllOf(state.Node, topology, state.Host.Kernel, client);
            _ports = [.. links.Where(link => link.RouterAnswers(client) || (known.Contains(link.Router) && !link.NeighbourAnswers(client)))
                .Select(link => new ProbedPort(link, new()))];
        }
        catch (KernelException)
        {
            _ports = [];
        }
    }

    /// <param name="lastSample">When the previous look began. For the first: when the ports last worked for certain.</param>
    private void Look(ClusterTopology topology, Instant lastSample)
    {
        var began = LeaseClock.Now;
        var reach = _reach;
        foreach (var port in _ports)
        {
            var miss = reach == PeerReach.Whole ? null : Probe(port.Link);
            if (port.State.Note(miss, reach, LeaseClock.Now) is { } isDead)
                state.Loop.Current?.PortChanged(port.Link.Name, isDead);
        }

        _signals.Sample(_ports, topology, lastSample, LeaseClock.Now);

        // In this order, a quiet VIP still has its obstacle, so another look follows and ends the quiet.
        Publish(isAlone: _reach == PeerReach.Alone);
        keeper.KeepQuiet(_ports.Where(port => port.State.IsQuiet(LeaseClock.Now)).SelectMany(port => port.Link.Vips).ToHashSet());
        lock (_lock)
        {
            _isLooking = _ports.Count > 0 && (_reach != PeerReach.Whole || _obstacles.Count > 0);
            if (_isLooking)
                _worker!.PostAt(LeaseClock.Now + SwitchPort.Pause, () => Look(topology, began));
        }
    }

    private MissedProbe? Probe(RouterLink link)
    {
        try
        {
            using var client = openClient();
            return link.Probe(client);
        }
        catch (KernelException)
        {
            return null; // the interface is down or gone, which the node knows anyway
        }
    }

    private void Publish(bool isAlone)
    {
        var served = keeper.Held.Where(keeper.Serves).Select(place => place.Address).ToHashSet();
        var found = from port in _ports
                    from vip in port.Link.Vips
                    let condition = port.State.StateFor(wouldStartAlone: isAlone && !served.Contains(vip), LeaseClock.Now)
                    where condition is not null
                    select (Vip: vip, Obstacle: (condition.Value, port.Link.Name));
        var before = _obstacles;
        _obstacles = found.DistinctBy(one => one.Vip).ToDictionary(one => one.Vip, one => one.Obstacle);
        if (!before.SequenceEqual(_obstacles))
            state.Conditions.RaiseSoon();
    }
}

internal sealed record ProbedPort(RouterLink Link, SwitchPort State);
