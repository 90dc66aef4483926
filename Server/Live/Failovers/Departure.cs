using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>How a group left its owner: whether it did, and until when that owner could answer.</summary>
internal sealed class Departure
{
    private readonly string _group;
    private readonly string? _owner;
    private readonly long _keepalive;
    private readonly long _deadtime;
    private readonly Reboots _reboots;

    /// <summary>What the owner's agent said before it crashed or its machine rebooted.</summary>
    private readonly List<ClusterEvent> _ownWords;

    public Departure(Group group, Move move, IReadOnlyList<ClusterEvent> history, Reboots reboots, ClusterTopology topology)
    {
        _group = group.Name;
        _owner = move.From;
        _keepalive = topology.Timing.KeepaliveMs * 1_000L;
        _deadtime = topology.Timing.DeadtimeMs * 1_000L;
        _reboots = reboots;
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

    /// <value>An owner that wakes up may follow an order before it notices that its VIP filter has closed meanwhile.</value>
    private bool HasStoppedAtWill => Stop is { Kind: not EventKind.LeaseLost } stop && stop.Said("reason") != "lease-lost"
        && !_ownWords.Exists(e => e.Is(EventKind.GateClosed, "reason", "expired") && Math.Abs(e.Order - stop.Order) < _keepalive);

    /// <summary>
    /// The last moment at which the owner is known to have served, as <see cref="NodeEvent.Order"/>. Null if there is none: a resource
    /// fails before its monitor notices, and a frozen owner finds its lease gone only when it wakes.
    /// </summary>
    public long? SurelyServedUntil()
    {
        if (HasFailed() && !WasUnplugged())
            return null;
        if (Silence is not null)
            return Silence.AliveAt;
        return HasStoppedAtWill ? Stop?.Order : null;
    }

    /// <summary>The owner vanished together with all that could have noticed, as in a power cut. That may have been hours ago.</summary>
    public bool HasNoWitness()
    {
        if (Stop is not null || Silence is not null || Reboot is null)
            return false;
        var rebooted = Events.Where(_reboots.Includes).Select(e => e.Node).ToHashSet(StringComparer.Ordinal);
        return Events.Where(e => e.Order >= Reboot.Order && e.Kind == EventKind.ViewAccepted).All(e => rebooted.Contains(e.Node));
    }

    /// <summary>Until when an owner that leaves in this way serves in most cases. It only chooses which bound is shown.</summary>
    public long UsuallyServedUntil()
    {
        var hasVanished = !WasReachable && !HasStoppedAtWill;
        if (Silence is not null && (hasVanished || WasUnplugged()))
            return Silence.Since;
        return (Stop ?? _ownWords[^1]).Order;
    }

    /// <summary>An order that moves the group. A coordinator that cannot reach the owner only keeps its own partition stopped.</summary>
    public bool IsOrder(ClusterEvent e) => e.Is(EventKind.OrderGiven, "group", _group) && e.Said("reason") switch
    {
        "adopt" => false,
        "stop" => _owner is null || e.Node == _owner || Stop?.Order <= e.Order || e.List("from").Contains(_owner, StringComparer.Ordinal),
        _ => true,
    };

    /// <summary>A resource that fails while it is being added to the running group had no clients.</summary>
    private bool HasFailed() => Stop?.Kind == EventKind.GroupRestarting || Stop?.Said("reason") == "failed"
        || _ownWords.TakeWhile(e => e.Id != Stop?.Id && !e.Is(EventKind.GroupStarting, "group", _group))
            .Any(e => e.Is(EventKind.GroupFailed, "group", _group));

    /// <summary>The owner's first failure is a lost carrier, right after its last heartbeat. That heartbeat dates the outage.</summary>
    private bool WasUnplugged()
    {
        if (Silence is null || _ownWords.Find(e => e.Is(EventKind.GroupFailed, "group", _group)) is not { } failure)
            return false;
        var isCarrier = IsLostCarrier(failure.Said("reason") ?? "");
        return isCarrier && failure.Order > Silence.Since && failure.Order < Silence.Since + (2 * _keepalive);
    }

    /// <summary>Agents of the first release send no keys, and their English cannot change any more.</summary>
    private static bool IsLostCarrier(string reason) => KeyedText.Of(reason) is { } message
        ? message.Key == "condition.no-carrier"
        : reason.EndsWith(" has no carrier", StringComparison.Ordinal);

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
        var said = Events.Where(e => e.Kind is EventKind.NodeDead or EventKind.NodeUp or EventKind.HeartbeatMissed or EventKind.PathDown
                or EventKind.HeartbeatLate)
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
