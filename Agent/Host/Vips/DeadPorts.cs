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
/// Finds out, when heartbeats go missing, whether the switch port behind this node's VIPs drops frames although it has a carrier.
/// See "Dead switch ports" in docs/dev/protocol.md. Safe from any thread.
/// </summary>
internal sealed class DeadPorts(StatePart state, Func<IVipClient> openClient, AddressKeeper keeper) : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>How often the routers are looked up, and asked whether they answer probes at all.</summary>
    private static readonly TimeSpan SurveyInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly PortSignals _signals = new(state.Signals);
    private Worker? _worker;
    private bool _isLooking;
    private ClusterTopology? _surveyedIn;
    private Instant _surveyAt;
    private volatile Contact _contact;

    /// <summary>Only the worker uses it.</summary>
    private List<SwitchPort> _ports = [];

    /// <summary>By VIP. Replaced, never changed.</summary>
    private volatile Dictionary<IPAddress, (ConditionState State, string Link)> _obstacles = [];

    private enum Contact
    {
        Whole,

        /// <summary>A peer is heard, but not on all paths.</summary>
        Partial,

        /// <summary>One vote is enough, and the peer is overdue.</summary>
        Alone,
    }

    /// <summary>Does not wait.</summary>
    public void Hear(NodeReport report, ClusterTopology topology)
    {
        _contact = ContactIn(report, topology);
        lock (_lock)
        {
            if (report.Peers.Any(peer => peer.Up) && _obstacles.Count == 0 && IsSurveyDue(topology))
            {
                _surveyedIn = topology;
                _surveyAt = LeaseClock.Now + SurveyInterval;
                (_worker ??= new("switch ports")).Post(() => Survey(topology));
            }

            if (_contact == Contact.Whole || _isLooking || _worker is null)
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

    private static Contact ContactIn(NodeReport report, ClusterTopology topology)
    {
        if (PeerContact.IsOverdue(report, topology))
            return Contact.Alone;
        var paths = report.Peers.Where(peer => peer.Up).SelectMany(peer => peer.Paths);
        return paths.Any(path => path.State is PathState.Down or PathState.ReceiveOnly) ? Contact.Partial : Contact.Whole;
    }

    /// <summary>A peer is overdue after its first missed heartbeat, but a path or a peer is down only after a deadtime.</summary>
    private TimeSpan TimeToNotice(NodeReport report, Timing timing)
    {
        var isOnlyOverdue = _contact == Contact.Alone && report.Peers.Any(peer => peer.Up);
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
                .Select(link => new SwitchPort(link))];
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
        var contact = _contact;
        foreach (var port in _ports)
        {
            Probe(port, contact);
            TellLoop(port, isDead: port.IsDead && contact == Contact.Partial);
        }

        _signals.Sample(_ports, topology, lastSample, LeaseClock.Now);

        // In this order, a quiet VIP still has its obstacle, so another look follows and ends the quiet.
        Publish(isAlone: _contact == Contact.Alone);
        keeper.KeepQuiet(_ports.Where(port => port.IsQuiet).SelectMany(port => port.Link.Vips).ToHashSet());
        lock (_lock)
        {
            _isLooking = _ports.Count > 0 && (_contact != Contact.Whole || _obstacles.Count > 0);
            if (_isLooking)
                _worker!.PostAt(LeaseClock.Now + Pause, () => Look(topology, began));
        }
    }

    private void Probe(SwitchPort port, Contact contact)
    {
        if (contact == Contact.Whole)
        {
            port.EndSilence();
            return;
        }

        try
        {
            using var client = openClient();
            port.Probe(client, isAlone: contact == Contact.Alone);
        }
        catch (KernelException)
        {
            port.EndSilence(); // the interface is down or gone, which the node knows anyway
        }
    }

    /// <summary>A death is repeated, because a group may have started here since.</summary>
    private void TellLoop(SwitchPort port, bool isDead)
    {
        if (isDead || port.IsReported)
            state.Loop.Current?.PortChanged(port.Link.Name, isDead);
        port.IsReported = isDead;
    }

    private void Publish(bool isAlone)
    {
        var served = keeper.Held.Where(keeper.Serves).Select(place => place.Address).ToHashSet();
        var found = from port in _ports
                    from vip in port.Link.Vips
                    let condition = port.StateFor(wouldStartAlone: isAlone && !served.Contains(vip))
                    where condition is not null
                    select (Vip: vip, Obstacle: (condition.Value, port.Link.Name));
        var before = _obstacles;
        _obstacles = found.DistinctBy(one => one.Vip).ToDictionary(one => one.Vip, one => one.Obstacle);
        if (!before.SequenceEqual(_obstacles))
            state.Conditions.RaiseSoon();
    }
}
