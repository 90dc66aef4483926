using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Fencing;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// What nodes outside the view may still run. Addresses and tables end with the lease, so with the last promise. For everything else a
/// lease that has run out proves nothing: the node was fenced, or its watchdog has reset it, or the group waits.
/// </summary>
internal sealed class StopProof(NodeContext node, ViewAgreement views, LeaseGrants support, Fencer fencing)
{
    /// <summary>Watchdogs count in whole seconds (include/uapi/linux/watchdog.h, WDIOC_SETTIMEOUT).</summary>
    private static readonly TimeSpan WatchdogMargin = TimeSpan.FromSeconds(1);

    private readonly Dictionary<int, (Instant At, IncarnationEvidence Lives)> _leaseless = [];
    private readonly Dictionary<string, (int Whom, Instant Since)> _told = new(StringComparer.Ordinal);

    /// <summary>When time alone may let a group start.</summary>
    public Instant NextDeadline { get; set; } = Instant.Never;

    /// <summary>In another view all may be otherwise.</summary>
    public void Forget()
    {
        _leaseless.Clear();
        _told.Clear();
    }

    /// <summary>What is waited for before a group that nobody in the view runs may start; null: nothing.</summary>
    public Wait? MayRun(Group group)
    {
        var outside = node.Known - views.Accepted.Members;
        outside -= fencing.Off(outside, views.Accepted.Members);
        if (outside.IsEmpty)
            return null;
        // Two that hear each other and each have quorum alone are about to share a view: until then neither starts anything.
        if (!node.Quorum.Exclusive && !(outside & node.Up).IsEmpty)
            return new Wait("reports", node.Name(node.First(outside & node.Up)));
        if (OpenGrants(group, outside) is { } promises)
            return promises;
        if (!OutlivesLease(node, group))
            return null;
        Wait? wait = null;
        foreach (var other in outside)
            wait = MayStillRun(group, other) ?? wait;
        return wait;
    }

    private Wait? OpenGrants(Group group, NodeSet outside)
    {
        var latest = Instant.Past;
        var whom = -1;
        foreach (var other in outside)
        {
            var free = FreeAt(other);
            if (free > latest)
                (latest, whom) = (free, other);
            if (free <= node.Now)
                _leaseless.TryAdd(other, (node.Now, new IncarnationEvidence(node, other)));
            else
                _leaseless.Remove(other);
        }

        if (latest > node.Now)
        {
            NextDeadline = Instant.Min(NextDeadline, latest);
            if (_told.TryAdd(group.Name, (whom, node.Now)))
            {
                node.Emit(EventKind.PromiseWaiting, EventSeverity.Info,
                    ("peer", node.Name(whom)), ("group", group.Name), ("remainingMs", NodeContext.Ms(latest - node.Now)));
            }

            return new Wait("promises", node.Name(whom));
        }

        if (_told.Remove(group.Name, out var told))
        {
            node.Emit(EventKind.PromiseExpired, EventSeverity.Info,
                ("peer", node.Name(told.Whom)), ("group", group.Name), ("waitedMs", NodeContext.Ms(node.Now - told.Since)));
        }

        return null;
    }

    /// <summary>When every promise of the view's members to a node outside is over, by my clock.</summary>
    private Instant FreeAt(int outside)
    {
        var free = support.PromisedUntil(outside);
        // Who has quorum alone renews its lease without my support: what counts is what it last said.
        if (!node.Quorum.Exclusive && node.Peer(outside) is { Last: { } last } silent)
            free = Instant.Max(free, silent.ReceivedAt + LeaseMath.Grant(last.Lease));
        foreach (var member in views.Accepted.Members.Without(node.Self))
        {
            var peer = node.Peer(member);
            foreach (var promise in peer.Last!.OpenGrants)
            {
                if (promise.Node == outside)
                    free = Instant.Max(free, peer.ReceivedAt + LeaseMath.OnAnotherClock(promise.Remaining));
            }
        }

        return free;
    }

    /// <summary>
    /// A node without a lease may go on running a service. Null: not this one.
    /// </summary>
    private Wait? MayStillRun(Group group, int other)
    {
        var name = node.Name(other);
        // Neither a shutdown nor the watchdog ends a copy that the agent did not start.
        var hasCopy = node.Peer(other).WordOf(group.Name)?.Probe.Copies > 0 && GroupTakeover.DataOf(group) is not null;
        if (node.Declared(other) is null ? !node.Removed.MayRun(other, group)
            : NeverCould(group, other) || (!hasCopy && SaidFarewell(other)))
            return null;
        var reset = hasCopy ? Instant.Never : ResetAt(other);
        if (reset <= node.Now)
            return null;
        if (node.Declared(other) is { Maintenance: true })
            return new Wait("maintenance", name, NeedsFencing: true);
        if (ByTimeout(group))
            return null;
        if (node.CanBeFenced(other))
            fencing.Want(other, "silent");
        else if (reset == Instant.Never)
            return new Wait("fencing", name, NeedsFencing: true);
        NextDeadline = Instant.Min(NextDeadline, reset);
        return new Wait(node.CanBeFenced(other) ? "fencing" : "watchdog", name);
    }

    /// <summary>By its role, and it has said nothing else.</summary>
    private bool NeverCould(Group group, int other) =>
        node.Declared(other) is { } declared
        && (node.IsWitness(other) || (Obstacles.NeedsDirector(group) && !declared.Roles.Contains(NodeRole.Director)))
        && node.Peer(other).WordOf(group.Name)?.State is null or GroupState.Stopped or GroupState.Failed
        && !RanUnderAnotherName(group, other);

    private bool RanUnderAnotherName(Group group, int other) => node.Peer(other).Last is { } last
        && ResourceKeys.Of(node, group.Resources) is var keys && ResourceKeys.Reported(node, last, keys).Intersect(keys).Any();

    /// <summary>Its agent has stopped everything and ended, and has not been started since.</summary>
    private bool SaidFarewell(int other) =>
        node.Peer(other) is { Last.ShutDown: true } or { Last: null, Remembered.ShutDown: true } && KnownAsLast(other);

    private bool KnownAsLast(int other) => IncarnationEvidence.KnowsAsLast(node, views.Accepted.Members, other, node.Peer(other).Life);

    private TimeSpan WatchdogOf(int other) =>
        node.Peer(other).Last?.Watchdog ?? (node.Peer(other).Remembered is { } life && KnownAsLast(other) ? life.Watchdog : TimeSpan.Zero);

    /// <summary>
    /// Where each half of a split has quorum alone, the other is about to fence this one for the services it runs: so who has any does not wait
    /// until it needs to.
    /// </summary>
    public void Forestall()
    {
        if (node.Quorum.Exclusive || !node.Topology.Groups.Any(group => !group.Disabled && NeedsProof(group)))
            return;
        var outside = node.Nodes - views.Accepted.Members - node.Up;
        foreach (var other in outside - fencing.Off(outside, views.Accepted.Members))
        {
            if (!node.CanBeFenced(other) || node.Declared(other) is { Maintenance: true } || SaidFarewell(other))
                continue;
            if (FreeAt(other) is var free && free > node.Now)
                NextDeadline = Instant.Min(NextDeadline, free);
            else
                fencing.Want(other, "silent");
        }
    }

    /// <summary>The group starts elsewhere only once an unresponsive node is known to be off.</summary>
    public bool NeedsProof(Group group) => OutlivesLease(node, group) && !ByTimeout(group);

    /// <summary>Its fence device or watchdog gives that proof without an operator.</summary>
    public bool CanProveOff(int other) => node.CanBeFenced(other)
        || (node.Quorum.Exclusive && (other == node.Self ? node.HasWatchdog : WatchdogOf(other) > TimeSpan.Zero));

    /// <summary>Not while a node without quorum keeps its groups: the second copy would be certain, and would stay.</summary>
    private bool ByTimeout(Group group) => group.Takeover == TakeoverPolicy.Timeout && !node.Quorum.FencingGates;

    /// <summary>Where who loses quorum may go on, nothing ends with the lease.</summary>
    public static bool OutlivesLease(NodeContext node, Group group) =>
        group.Resources.Any(resource => resource.Exclusive && (node.Quorum.FencingGates || !resource.EndsWithLease));

    /// <summary>When the node's watchdog has surely reset it; never where it has none, or where it may hold a lease by its own vote.</summary>
    private Instant ResetAt(int other) =>
        node.Quorum.Exclusive && WatchdogOf(other) is { Ticks: > 0 } watchdog
        && _leaseless.TryGetValue(other, out var since)
        && (!node.Nodes.Contains(other) || since.Lives.StillValid(views.Accepted.Members)) // a removed node gets no further lease
            ? since.At + LeaseMath.OnAnotherClock(watchdog) + WatchdogMargin
            : Instant.Never;
}
