using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Fencing;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Proof that the nodes outside the view have stopped a group. Addresses and tables end with the lease, and so with the last grant. For
/// any other resource an expired lease proves nothing: the node must have shut down, been fenced or been reset by its watchdog.
/// </summary>
internal sealed class StopProof(
    StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, Electorate quorum, ViewAgreement views, LeaseGrants grants,
    Fencer fencer, Confirmations confirmations, RemovedNodes removed, WatchdogRecords watchdogs, Listening listening, Latecomers latecomers,
    WakeUp wakeUp)
{
    /// <summary>Watchdogs count in whole seconds (include/uapi/linux/watchdog.h, WDIOC_SETTIMEOUT).</summary>
    private static readonly TimeSpan WatchdogMargin = TimeSpan.FromSeconds(1);

    private readonly IncarnationEvidence _evidence = new(cluster, self, peers, quorum);

    /// <summary>By node: when its last grant was seen to have expired, and the incarnations that the members knew then.</summary>
    private readonly Dictionary<int, (Instant At, IncarnationSnapshot Known)> _leaseless = [];

    /// <summary>By group: the wait for a grant that has been logged.</summary>
    private readonly Dictionary<string, (int Grantee, Instant Since)> _logged = new(StringComparer.Ordinal);

    private NodeSet View => views.Accepted.Members;

    /// <summary>What the proof still lacks; null: it is complete. Requests fencing where that would complete it.</summary>
    public Wait? Missing(Group group)
    {
        var outside = cluster.Known - View;
        outside -= fencer.Off(outside, View);
        if (outside.IsEmpty)
            return null;
        // Two connected nodes that each have quorum alone are about to share a view. Until then, neither starts anything.
        if (!quorum.Exclusive && !(outside & peers.Up).IsEmpty)
            return new Wait(WaitReason.Reports, cluster.Name(cluster.Best(outside & peers.Up)));
        if (AwaitGrants(group, outside) is { } open)
            return open;
        if (Listens(group.Name) is { } listens)
            return listens;
        if (!quorum.OutlivesLease(group))
            return null;
        Wait? wait = null;
        foreach (var other in outside)
            wait = WithoutNeedlessAdvice(AwaitOff(group, other), other) ?? wait;
        return wait;
    }

    /// <summary>
    /// Where each half of a split has quorum alone, the other half is about to fence this one for its services. So this half fences first,
    /// without waiting until a start needs it.
    /// </summary>
    public void FenceRivals(IEnumerable<GroupInView> groups)
    {
        if (quorum.Exclusive)
            return;
        var atStake = groups.Where(group => !group.Declared.Disabled && NeedsNodeOff(group.Declared)).ToList();
        if (atStake.Count == 0 || listening.HasLeft || Listens() is not null)
            return;
        var outside = cluster.Nodes - View - peers.Up;
        foreach (var other in outside - fencer.Off(outside, View))
        {
            if (!cluster.CanBeFenced(other) || cluster.Declared(other) is { Maintenance: true } || HasShutDown(other))
                continue;
            var patienceEnd = atStake.Min(group => PatienceEnd(group.Declared, other, MayChangeHalves(group, outside)));
            if (!HasCome(Instant.Max(GrantsExpireAt(other), patienceEnd)))
                continue;
            if (cluster.Nodes.Count == 2) // the survivor looks again only on news, such as the heartbeat with which its peer returns
                fencer.FenceOnce(other, FenceReason.Unresponsive);
            else
                fencer.Fence(other, FenceReason.Unresponsive);
        }
    }

    /// <inheritdoc cref="Fencer.IsUnderWay"/>
    public bool IsBeingFenced(int member) => fencer.IsUnderWay(member);

    /// <summary>The group starts elsewhere only once an unresponsive node is known to be off.</summary>
    public bool NeedsNodeOff(Group group) => quorum.OutlivesLease(group) && !ByTimeout(group);

    /// <summary>
    /// It is known to have neither a fence device nor a watchdog that gives that proof. A node that has sent nothing since this agent's
    /// start may well have a watchdog.
    /// </summary>
    public bool LacksFencing(int other) => !cluster.CanBeFenced(other) && (!quorum.Exclusive
        || (other == cluster.Self ? !self.HasWatchdog : (peers[other].Last?.Watchdog ?? peers[other].Stored?.Watchdog) == TimeSpan.Zero));

    /// <summary>No amount of waiting completes the proof. Unlike <see cref="Missing"/>, this requests nothing.</summary>
    public bool NeedsOperator(Group group)
    {
        var outside = NeedsNodeOff(group) ? cluster.Known - View : NodeSet.None;
        foreach (var other in outside - fencer.Off(outside, View))
        {
            if (LacksFencing(other) && MayRun(group, other))
                return true;
        }

        return false;
    }

    /// <summary>Restarts a lost node whose return alone can end an outage. Not one that is away on purpose, or still sends.</summary>
    public void PowerCycle(int other, FenceReason reason)
    {
        var peer = peers[other];
        if (cluster.Declared(other) is not { Maintenance: false, Standby: false } || !cluster.IsRestartedByFencing(other)
            || peer is { Last.ShutDown: true } or { Last.Standby: true } or { Last: null, Stored.ShutDown: true })
            return;
        if (listening.HasLeft || Listens() is not null || latecomers.Awaited.Contains(other))
            return;
        var silentAt = Instant.Max(peer.ReceivedAt, peer.CandidateReceivedAt) + cluster.Deadtime;
        var stoppedAt = Instant.Max(silentAt, GrantsExpireAt(other));
        if (HasCome(Instant.Max(stoppedAt, fencer.Patience.EndWithoutTakeover(other))))
            fencer.FenceOnce(other, reason);
    }

    /// <summary>If it has not, the coordinator wakes up then.</summary>
    private bool HasCome(Instant due)
    {
        if (due > step.Now)
            wakeUp.By(due);
        return due <= step.Now;
    }

    /// <summary>VIPs start in no time, so only a service is worth the wait for a stunned node.</summary>
    private Instant PatienceEnd(Group group, int other, bool enablesTakeover)
    {
        if (!GroupServices.AnyIn(group))
            return Instant.Past;
        return enablesTakeover ? fencer.Patience.EndForTakeover(other) : fencer.Patience.EndWithoutTakeover(other);
    }

    /// <summary>The half that does not run the group could take it over. Of the other half, only the last reports are known.</summary>
    private bool MayChangeHalves(GroupInView group, NodeSet outside)
    {
        if (group.Running.IsEmpty)
            return group.Target >= 0;
        foreach (var other in outside)
        {
            var isStandby = cluster.Declared(other) is { Standby: true } || peers[other].Last is { Standby: true };
            if (!isStandby && Candidacy.IsCandidate(cluster.Topology, group.Declared, cluster.Name(other)))
                return true;
        }

        return false;
    }

    private Wait? Listens(string? group = null)
    {
        var wait = listening.Pending(group);
        wakeUp.By(wait?.Until ?? Instant.Never);
        return wait;
    }

    private Wait? AwaitGrants(Group group, NodeSet outside)
    {
        var (latest, grantee) = (Instant.Past, -1);
        foreach (var other in outside)
        {
            var expiry = ServesNobody(other, group) ? Instant.Past : GrantsExpireAt(other);
            if (expiry > latest)
                (latest, grantee) = (expiry, other);
            if (expiry > step.Now)
                _leaseless.Remove(other);
            else if (!_leaseless.ContainsKey(other))
                _leaseless.Add(other, (step.Now, _evidence.Snapshot(other)));
        }

        if (latest > step.Now)
        {
            wakeUp.By(latest);
            if (_logged.TryAdd(group.Name, (grantee, step.Now)))
            {
                step.Emit(EventKind.PromiseWaiting, EventSeverity.Info,
                    ("peer", cluster.Name(grantee)), ("group", group.Name), ("remainingMs", EventField.Ms(latest - step.Now)));
            }

            return new Wait(WaitReason.Grants, cluster.Name(grantee)) { Until = latest };
        }

        if (_logged.Remove(group.Name, out var logged))
        {
            step.Emit(EventKind.PromiseExpired, EventSeverity.Info,
                ("peer", cluster.Name(logged.Grantee)), ("group", group.Name), ("waitedMs", EventField.Ms(step.Now - logged.Since)));
        }

        return null;
    }

    /// <summary>
    /// A deaf owner of a pair still sends heartbeats, and so renews its own lease for ever. If they say that its VIPs lack their link,
    /// no client depends on that lease.
    /// </summary>
    private bool ServesNobody(int other, Group group) => !quorum.Exclusive && cluster.Nodes.Count == 2 && !quorum.OutlivesLease(group)
        && peers[other].ReportOf(group.Name) is { LacksLink: true }
        && peers[other].ReceivedAt > peers[other].EchoedSentAt + cluster.Deadtime;

    /// <summary>When the last grant of any member to a node outside expires, by this node's clock.</summary>
    private Instant GrantsExpireAt(int outside)
    {
        var expiry = grants.GrantedUntil(outside);
        // A node that has quorum alone renews its lease without grants, so its last request counts.
        if (!quorum.Exclusive && peers[outside] is { Last: { } last } silent)
            expiry = Instant.Max(expiry, silent.ReceivedAt + LeaseMath.Grant(last.Lease));
        foreach (var member in View.Without(cluster.Self))
        {
            var peer = peers[member];
            foreach (var grant in peer.Last!.OpenGrants)
            {
                if (grant.Node == outside)
                    expiry = Instant.Max(expiry, peer.ReceivedAt + LeaseMath.OnAnotherClock(grant.Remaining));
            }
        }

        return expiry;
    }

    /// <summary>A node without a lease may still run a service. Null: this one does not.</summary>
    private Wait? AwaitOff(Group group, int other)
    {
        var name = cluster.Name(other);
        if (!MayRun(group, other))
            return null;
        var reset = HasCopy(group, other) ? Instant.Never : ResetAt(other);
        if (reset <= step.Now)
            return null;
        if (cluster.Declared(other) is { Maintenance: true })
            return new Wait(WaitReason.Maintenance, name, NeedsOperator: true);
        if (ByTimeout(group))
            return null;
        if (latecomers.Awaited.Contains(other))
        {
            wakeUp.By(reset);
            return new Wait(WaitReason.Reports, name);
        }

        if (cluster.CanBeFenced(other) && HasCome(PatienceEnd(group, other, enablesTakeover: true)))
            fencer.Fence(other, FenceReason.Unresponsive);
        if (reset == Instant.Never && (!cluster.CanBeFenced(other) || fencer.Failing.Contains(other)))
            return new Wait(WaitReason.Fencing, name, NeedsOperator: true);
        wakeUp.By(reset);
        return new Wait(cluster.CanBeFenced(other) ? WaitReason.Fencing : WaitReason.Watchdog, name);
    }

    /// <summary>No operator is asked to confirm a node that is confirmed already, or that is seen to run.</summary>
    private Wait? WithoutNeedlessAdvice(Wait? wait, int other)
    {
        if (wait is not { NeedsOperator: true })
            return wait;
        if (confirmations.DueAt(other) is { } due)
            return new Wait(WaitReason.Fencing, wait.On) { Until = due };
        return confirmations.Answering.Contains(other) ? wait with { NeedsOperator = false } : wait;
    }

    private bool MayRun(Group group, int other) => cluster.Declared(other) is null
        ? removed.MayRun(other, group)
        : !NeverRan(group, other) && (HasCopy(group, other) || !HasShutDown(other));

    /// <summary>Neither a shutdown nor the watchdog ends a copy that the agent did not start.</summary>
    private bool HasCopy(Group group, int other) =>
        peers[other].ReportOf(group.Name)?.Probe.Copies > 0 && GroupTakeover.DataOf(group) is not null;

    /// <summary>Its role rules the group out, and its last report agrees.</summary>
    private bool NeverRan(Group group, int other) =>
        cluster.Declared(other) is { } declared
        && (cluster.IsWitness(other) || (Candidacy.NeedsDirector(group) && !declared.Roles.Contains(NodeRole.Director)))
        && peers[other].ReportOf(group.Name) is null or { Idle: true }
        && !RanUnderAnotherName(group, other);

    private bool RanUnderAnotherName(Group group, int other) => peers[other].Last is { } last
        && ResourceKeys.Of(group.Resources, quorum.AlwaysNeedsFencing) is var keys
        && ResourceKeys.Reported(last, cluster.History, quorum.AlwaysNeedsFencing, keys).Intersect(keys).Any();

    /// <summary>Its agent sent a shutdown notice, and has not been started since.</summary>
    private bool HasShutDown(int other) =>
        peers[other] is { Last.ShutDown: true } or { Last: null, Stored.ShutDown: true } && HasNotRestarted(other);

    private bool HasNotRestarted(int other) => _evidence.IsLatest(View, other, peers[other].Incarnation);

    /// <summary>What its last known incarnation said, unless a later one may have held a lease. A removed node gets no more.</summary>
    private TimeSpan WatchdogOf(int other) =>
        (peers[other].Last?.Watchdog ?? peers[other].Stored?.Watchdog) is { } said
        && (!cluster.Nodes.Contains(other) || HasNotRestarted(other))
            ? said
            : watchdogs.OfQuorum(View, other);

    /// <summary>Not while a node without quorum keeps its groups: the second copy would be certain, and would stay.</summary>
    private bool ByTimeout(Group group) => group.Takeover == TakeoverPolicy.Timeout && !quorum.AlwaysNeedsFencing;

    /// <summary>When the node's watchdog has certainly reset it; never if it has none, or may hold a lease by its own vote.</summary>
    private Instant ResetAt(int other) =>
        quorum.Exclusive && WatchdogOf(other) is { Ticks: > 0 } watchdog && _leaseless.TryGetValue(other, out var since)
        && (!cluster.Nodes.Contains(other) || _evidence.IsUnchanged(since.Known, View)) // a removed node gets no further lease
            ? since.At + LeaseMath.OnAnotherClock(watchdog) + WatchdogMargin
            : Instant.Never;
}
