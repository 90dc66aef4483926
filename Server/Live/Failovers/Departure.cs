using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>How a group left its owner: whether it did, and by which events.</summary>
internal sealed class Departure
{
    private readonly string _group;
    private readonly string? _owner;
    private readonly long _keepalive;
    private readonly long _deadtime;

    /// <summary>What the owner's agent said before it crashed or its machine rebooted.</summary>
    private readonly List<ClusterEvent> _ownWords;

    public Departure(Group group, Move move, IReadOnlyList<ClusterEvent> history, Reboots reboots, ClusterTopology topology)
    {
        _group = group.Name;
        _owner = move.From;
        _keepalive = topology.Timing.KeepaliveMs * 1_000L;
        _deadtime = topology.Timing.DeadtimeMs * 1_000L;
        Events = [.. history.Take(move.Floor..move.Begin)];

        // Half of a split pair may stop only while the other is starting.
        var end = move.To == _owner ? move.Begin : move.Started ?? move.Begin;
        var own = history.Take(move.Floor..end).Where(e => e.Node == _owner).ToList();
        Reboot = own.Find(reboots.Includes);
        _ownWords = [.. own.TakeWhile(e => e.Id != Reboot?.Id)];

        // In maintenance a group may outlast its lease.
        var isLeftAlone = group.Unmanaged == true || topology.Nodes.Any(node => node.Name == _owner && node.Maintenance);
        var needsLease = move.To is not null || !isLeftAlone;
        var losesNothingInHold = !group.Resources.Any(resource => resource.Has(ResourceTraits.NetworkOnly));
        var lostLeases = _ownWords.Where(e => needsLease && IsLeaseLost(e)).ToList();
        if (losesNothingInHold)
            lostLeases.RemoveAll(IsBridgedByHold);
        Stop = _ownWords.Find(e => IsStop(e) || lostLeases.Contains(e));
        Proof = Events.Find(e => e.Id == Stop?.Id || IsOrder(e));
        HasBegun = Stop is not null || move.To is not null || Events.Exists(e => e.Is(EventKind.GroupStarting, "group", _group));
        if (Silence.Of(AboutOwner(move, topology), (Stop ?? Reboot)?.Order ?? long.MaxValue, topology.Timing) is not { } silence)
            return;
        var takeover = history.ElementAtOrDefault(move.Begin);
        WasReachable = SpokeDuring(silence, takeover);
        if (HasOutlasted(silence, Proof ?? takeover))
            return;
        Silence = silence;
        var endsWithoutQuorum = needsLease && topology.Quorum.NoQuorum == NoQuorumPolicy.Stop;
        if (WasReachable || !endsWithoutQuorum || !group.Resources.Any(resource => resource is IpResource))
            return;
        // An owner that started the group during the silence had its lease from other voters.
        if (history.ElementAtOrDefault(move.Floor - 1) is { Kind: EventKind.GroupStarted } start
            && start.Order > silence.Since + _keepalive)
            return;
        var refusal = silence.LeaseRefusal(topology);
        Proof ??= refusal;
        HasBegun |= refusal is not null;
    }

    /// <value>From when the group was last known to run until its next start begins.</value>
    public List<ClusterEvent> Events { get; }

    /// <value>The first order, stop or lost lease. Without one nothing moves, whatever heartbeats are missed.</value>
    public ClusterEvent? Proof { get; }

    /// <value>The owner has lost the group, or another node has begun to start it. A mere order may still be withdrawn.</value>
    public bool HasBegun { get; }

    /// <value>The owner's own word that it no longer serves, if it gave one.</value>
    public ClusterEvent? Stop { get; }

    /// <value>The start of a new agent on the owner, if there was one.</value>
    public ClusterEvent? Reboot { get; }

    /// <value>The silence in which the group left, if there was one.</value>
    public Silence? Silence { get; }

    /// <value>The owner has lost its lease, but has stopped none of the services.</value>
    public bool IsHeld => Reboot is null && _ownWords.Exists(IsHold) && !_ownWords.Exists(IsStop);

    /// <value>The owner was running, and served until it lost its lease.</value>
    public bool WasCutOff => WasReachable && Stop?.Kind == EventKind.LeaseLost;

    /// <value>The portal heard the owner while its peers did not, so clients could presumably reach it too.</value>
    private bool WasReachable { get; }

    /// <summary>An order that moves the group. A coordinator that cannot reach the owner only keeps its own partition stopped.</summary>
    public bool IsOrder(ClusterEvent e) => e.Is(EventKind.OrderGiven, "group", _group) && e.Said("reason") switch
    {
        "adopt" => false,
        "stop" => _owner is null || e.Node == _owner || Stop?.Order <= e.Order || e.List("from").Contains(_owner, StringComparer.Ordinal),
        _ => true,
    };

    private bool IsStop(ClusterEvent e) =>
        e.Kind is EventKind.GroupStopping or EventKind.GroupRestarting or EventKind.GroupInterrupted && e.Said("group") == _group;

    private bool IsLeaseLost(ClusterEvent e) => e.Kind == EventKind.LeaseLost && e.List("groups").Contains(_group, StringComparer.Ordinal);

    private bool IsHold(ClusterEvent e) => e.Is(EventKind.GroupHeld, "group", _group);

    /// <summary>The services ran on until the next lease, or until the owner's last word.</summary>
    private bool IsBridgedByHold(ClusterEvent leaseLost)
    {
        var withoutLease = _ownWords.SkipWhile(e => e.Id != leaseLost.Id).TakeWhile(e => e.Kind != EventKind.LeaseGained).ToList();
        var lastChange = _ownWords.TakeWhile(e => e.Id != leaseLost.Id).LastOrDefault(e => IsHold(e) || e.Kind == EventKind.LeaseGained);
        return lastChange?.Kind == EventKind.GroupHeld && !withoutLease.Exists(IsStop);
    }

    /// <summary>The owner kept the group for longer than a lease, so other peers must have gone on hearing it.</summary>
    private bool HasOutlasted(Silence silence, ClusterEvent? left)
    {
        var leaseOver = silence.Since + (2 * _deadtime);
        if (WasReachable || Stop is { Kind: not EventKind.LeaseLost })
            return left?.Order > leaseOver;
        var stillOwned = (Stop?.Order - _keepalive) ?? left?.Order ?? long.MaxValue;
        return _ownWords.Exists(e => e.Order > leaseOver && e.Order < stillOwned);
    }

    private List<ClusterEvent> AboutOwner(Move move, ClusterTopology topology)
    {
        // The members stop sending to a removed node before it learns of its removal, so it declares them dead.
        var said = Events.Where(e => e.Kind is EventKind.NodeDead or EventKind.NodeUp or EventKind.HeartbeatMissed or EventKind.PathDown)
            .Where(e => _owner is not null && e.Said("peer") == _owner)
            .Where(e => e.Node == move.To || topology.Nodes.Any(node => node.Name == e.Node));

        // An owner that orders its own group's first start has rebooted, so its return does not end the outage.
        var hasForgotten = Events.Exists(e => IsOrder(e) && e.Node == _owner && e.Said("cause") == OrderCause.FirstStart);
        return hasForgotten && (Stop ?? Reboot) is null ? [.. said.Where(e => e.Kind != EventKind.NodeUp)] : [.. said];
    }

    /// <summary>Ids rise as the portal stores events, so what the owner could deliver only after the takeover does not count.</summary>
    private bool SpokeDuring(Silence silence, ClusterEvent? takeover)
    {
        var from = silence.Since + _keepalive;
        var until = silence.Since + _deadtime + (_keepalive / 2);
        var storedBefore = takeover?.Id ?? long.MaxValue;
        return _ownWords.Exists(e => e.Order > from && e.Order < until && e.Id < storedBefore);
    }
}
