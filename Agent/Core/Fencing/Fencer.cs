using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>Requests the fencing of nodes, and knows which ones are fenced.</summary>
internal sealed class Fencer(
    StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, Electorate quorum, LocalGroups local)
{
    /// <summary>A request that has no result by then is repeated.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    private readonly IncarnationEvidence _evidence = new(cluster, self, peers, quorum);
    private readonly StuckMembers _stuck = new(cluster, peers, quorum, local);
    private readonly FenceDeputies _deputies = new(step, cluster, peers);
    private readonly ReceivedFenceOrders _receivedOrders = new(cluster, peers);
    private readonly SortedDictionary<int, Attempt> _attempts = [];

    /// <summary>By node: the end of this node's last request. Not in its attempt, which a peer's earlier success can replace.</summary>
    private readonly Dictionary<int, Instant> _mayBeHitUntil = [];
    private NodeSet _view;
    private NodeSet _byOperator;

    /// <summary>The nodes that some member has fenced since they were last in the view.</summary>
    private NodeSet _fencedWhileAway;

    /// <summary>The nodes that neither this one nor a deputy could fence since they were last in the view.</summary>
    public NodeSet Failing { get; private set; }

    public FencePatience Patience { get; } = new(step, cluster, self, peers);

    /// <inheritdoc cref="FenceDeputies.Orders"/>
    public ImmutableArray<FenceOrder> Orders => _deputies.Orders;

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>Ignores the inputs of other parts, and unknown nodes.</summary>
    public void Take(NodeInput input)
    {
        switch (input)
        {
            case FenceRequested request when cluster.Roster.IndexOf(request.Node) is >= 0 and var other: Requested(other); break;
            case NodeFenced fenced when cluster.Roster.IndexOf(fenced.Node) is >= 0 and var other: Confirmed(other); break;
            case FenceFailed failed when cluster.Roster.IndexOf(failed.Node) is >= 0 and var other: Failed(other, failed); break;
            default: break;
        }
    }

    /// <summary>Fences the members that cannot stop a resource, and the nodes that an operator or another member named.</summary>
    public void Advance(View installed)
    {
        var view = installed.Members;
        NextDeadline = Instant.Never;
        _view = view;
        (_fencedWhileAway, Failing) = (_fencedWhileAway - view, Failing - view);
        MergeReports();
        foreach (var member in view)
            ForgetSilence(member);
        _deputies.DropUnwanted();
        FollowOrders(installed);
        var stuck = _stuck.In(view);
        foreach (var other in _byOperator)
            Fence(other, FenceReason.Operator);
        // A member that is not stuck does it, so a stuck coordinator is fenced too.
        if (stuck.IsEmpty || !ActsFor(view - stuck))
            return;
        var doomed = NodeSet.None;
        foreach (var member in view)
            doomed = IsUnderWay(member) || PeerFences(member) ? doomed.With(member) : doomed;
        foreach (var member in _stuck.Expendable(stuck, view, doomed))
            Fence(member, FenceReason.StopFailed);
    }

    /// <summary>Requests it now, or when a retry is due, unless another member is fencing the node.</summary>
    public void Fence(int other, FenceReason reason)
    {
        if (_deputies.Continue(other, reason, _view))
        {
            // A deputy that ignores its order sends nothing new, so no packet need cause the next evaluation.
            NextDeadline = Instant.Min(NextDeadline, step.Now + cluster.Keepalive);
            return;
        }

        if (PeerFences(other))
            return;
        if (!_attempts.TryGetValue(other, out var attempt))
            _attempts.Add(other, attempt = new Attempt { RetryAt = step.Now + (FencesFirst(other) ? TimeSpan.Zero : cluster.Deadtime) });
        if (attempt.Failures > 0)
            Failing = Failing.With(other);
        attempt.IsForSilence = IsForSilence(other, reason);
        if (attempt.RetryAt <= step.Now)
            Request(other, attempt, reason);
        NextDeadline = Instant.Min(NextDeadline, attempt.RetryAt);
    }

    /// <summary>At most once until the node has been a member again: a further power cycle would only interrupt its boot.</summary>
    public void FenceOnce(int other, FenceReason reason)
    {
        if (!_fencedWhileAway.Contains(other) && peers[other] is not { Last: null, Stored.Fenced: true })
            Fence(other, reason);
    }

    /// <summary>Those of the nodes outside the view that are fenced and have not restarted since.</summary>
    public NodeSet Off(NodeSet outside, NodeSet view)
    {
        var off = NodeSet.None;
        foreach (var other in outside - peers.Up)
        {
            if (_attempts.TryGetValue(other, out var attempt) && Succeeded(other, attempt)
                && _evidence.IsUnchanged(attempt.Known!, view) && IsStillOff(attempt))
                off = off.With(other);
        }

        return off;
    }

    /// <summary>A device that acts cannot be stopped, so a node that has returned meanwhile may be about to lose power.</summary>
    public bool IsUnderWay(int other) => _mayBeHitUntil.TryGetValue(other, out var until) && peers[other].ReceivedAt <= until;

    /// <summary>Its last known incarnation was fenced.</summary>
    public bool IsOff(int other) =>
        _attempts.TryGetValue(other, out var attempt) && attempt.Incarnation == peers[other].Incarnation && Succeeded(other, attempt);

    /// <summary>
    /// The other side of <see cref="IsStillOff"/>: a node outside the view that has never granted to this incarnation may have fenced the
    /// previous one, and relies on this node to start nothing.
    /// </summary>
    public bool MayCountAsOff(NodeSet view)
    {
        if (quorum.Exclusive || step.Now - self.Started >= cluster.Initdead || !cluster.CanBeFenced(cluster.Self))
            return false;
        foreach (var other in cluster.Nodes - view)
        {
            if (peers[other].LeaseUntil == Instant.Past)
                return true;
        }

        return false;
    }

    /// <summary>For heartbeats, so that the next coordinator knows: the nodes that this one is fencing, or knows to be fenced.</summary>
    public ImmutableArray<FenceEntry> Reports()
    {
        if (_attempts.Count == 0)
            return [];
        var reports = new List<FenceEntry>();
        foreach (var (other, attempt) in _attempts)
        {
            if (attempt.Incarnation == 0 || attempt.Incarnation != peers[other].Incarnation)
                continue;
            if (attempt.RequestedAt != Instant.Never)
                reports.Add(new FenceEntry(other, attempt.Incarnation, Off: false, step.Now - attempt.RequestedAt));
            else if (Succeeded(other, attempt))
                reports.Add(new FenceEntry(other, attempt.Incarnation, Off: true, step.Now - attempt.DoneAt));
        }

        return [.. reports];
    }

    private bool IsForSilence(int other, FenceReason reason) =>
        reason is FenceReason.Unresponsive or FenceReason.CurrentCopy && !_byOperator.Contains(other);

    private void Request(int other, Attempt attempt, FenceReason reason)
    {
        attempt.RequestedAt = step.Now;
        attempt.DoneAt = Instant.Never;
        attempt.RetryAt = step.Now + RequestTimeout;
        attempt.Known = _evidence.Snapshot(other);
        attempt.Incarnation = peers[other].Incarnation;
        attempt.IsWithdrawn = false;
        _mayBeHitUntil[other] = attempt.RetryAt;
        step.Changed = true;
        step.Emit(EventKind.NodeFencing, EventSeverity.Warning, ("target", cluster.Name(other)), ("reason", reason.Code()));
        step.Effects.Add(new FenceNode(cluster.Name(other), reason.Code()));
    }

    private void Withdraw(int other)
    {
        if (_attempts.GetValueOrDefault(other) is not { IsWithdrawn: false } attempt || attempt.RequestedAt == Instant.Never)
            return;
        step.Effects.Add(new WithdrawFencing(cluster.Name(other)));
        attempt.IsWithdrawn = true;
    }

    /// <summary>A deputy tries once for each order. The member that gave the order decides about retries.</summary>
    private void FollowOrders(View installed)
    {
        var (begun, ended) = _receivedOrders.Follow(installed);
        foreach (var order in ended)
            Withdraw(order.Node);
        foreach (var order in begun)
        {
            if (!_attempts.TryGetValue(order.Node, out var attempt))
                _attempts.Add(order.Node, attempt = new Attempt());
            if (attempt.RequestedAt != Instant.Never)
                continue;
            attempt.IsForSilence = IsForSilence(order.Node, order.Reason);
            Request(order.Node, attempt, order.Reason);
        }
    }

    /// <summary>A member's earlier silence is no reason to fence it. An old attempt would also skip the wait of a pair's standby.</summary>
    private void ForgetSilence(int member)
    {
        Patience.Forget(member);
        if (!_attempts.TryGetValue(member, out var attempt) || !attempt.IsForSilence)
            return;
        if (attempt.RequestedAt != Instant.Never)
        {
            Withdraw(member);
            return;
        }

        // A node that has just lost power stays in the view for a deadtime, and one that boots must not be hit again at once.
        var wasJustHit = attempt.DoneAt != Instant.Never && (Succeeded(member, attempt) || attempt.RetryAt > step.Now);
        if (!wasJustHit)
            _attempts.Remove(member);
    }

    /// <summary>Every node gets an operator's request, and one member other than the target carries it out.</summary>
    private void Requested(int other)
    {
        if (ActsFor(_view.Without(other)))
            _byOperator = _byOperator.With(other);
    }

    /// <summary>The best one acts. While revisions differ, each may rank another first, so the first by name acts too.</summary>
    private bool ActsFor(NodeSet members) => cluster.Best(members) == cluster.Self
        || (!peers.AllHave(cluster.Revision, members) && cluster.Roster.Names(members)[0] == cluster.Name(cluster.Self));

    /// <summary>By a device or an operator. An operator's confirmation is refused for a node that is up.</summary>
    private void Confirmed(int other)
    {
        if (!_attempts.TryGetValue(other, out var attempt) || attempt.Known is null)
        {
            if (other == cluster.Self || peers.Up.Contains(other))
            {
                step.Emit(EventKind.FencingFailed, EventSeverity.Error,
                    ("target", cluster.Name(other)), ("reason", Sentence.Text($"its heartbeats still arrive")), ("againMs", "0"));
                return;
            }

            _attempts[other] = attempt = new Attempt { Known = _evidence.Snapshot(other), Incarnation = peers[other].Incarnation };
        }

        step.Changed = true;
        (attempt.RequestedAt, attempt.DoneAt, attempt.Failures) = (Instant.Never, step.Now, 0);
        attempt.IsWithdrawn = false;
        _mayBeHitUntil[other] = step.Now;
        // A slow device may hit a machine that has already rebooted. The pause doubles each time, or every boot would be hit again.
        attempt.LateHits = peers[other].Incarnation == attempt.Incarnation ? 0 : Math.Min(attempt.LateHits + 1, 8);
        attempt.RetryAt = step.Now + (cluster.Initdead * (1 << attempt.LateHits));
        (_byOperator, _fencedWhileAway) = (_byOperator.Without(other), _fencedWhileAway.With(other));
        Failing = Failing.Without(other);
        step.Emit(EventKind.NodeFenced, EventSeverity.Info, ("target", cluster.Name(other)));
    }

    private void Failed(int other, FenceFailed failure)
    {
        var error = failure.Error;
        if (!_attempts.TryGetValue(other, out var attempt))
            return;
        _mayBeHitUntil.Remove(other);
        if (attempt.IsWithdrawn && ReferenceEquals(error, FenceFailed.Dropped))
        {
            _attempts.Remove(other);
            step.Changed = true;
            return;
        }

        if (!failure.DistrustsDevice)
            _deputies.Begin(other);
        var pause = FirstPause * Math.Pow(2, attempt.Failures);
        pause = pause < LongestPause ? pause : LongestPause;
        (attempt.RequestedAt, attempt.RetryAt, attempt.Failures) = (Instant.Never, step.Now + pause, Math.Min(attempt.Failures + 1, 8));
        step.Changed = true;
        step.Emit(EventKind.FencingFailed, EventSeverity.Error,
            ("target", cluster.Name(other)), ("reason", Sentence.Text(error)), ("againMs", EventField.Ms(pause)));
    }

    /// <summary>
    /// Where both halves of a split may fence, the one with more groups goes first, then the best node. Else both would lose.
    /// </summary>
    private bool FencesFirst(int other)
    {
        if (quorum.Exclusive)
            return true;
        var theirs = peers[other].Last?.Groups.Count(report => !report.Idle) ?? 0;
        return local.Running > theirs || (local.Running == theirs && cluster.Best(cluster.Nodes) == cluster.Self);
    }

    /// <summary>A node that a peer reports as fenced counts as fenced here too, unless a later incarnation is known.</summary>
    private void MergeReports()
    {
        foreach (var (node, incarnation, off, since) in PeerReports())
        {
            if (!off)
                continue;
            _byOperator = _byOperator.Without(node);
            if (!peers.Up.Contains(node) && (peers[node].Last is null || peers[node].Incarnation == incarnation))
                _fencedWhileAway = _fencedWhileAway.With(node);
            // A stored record is evidence only if it includes the fencing. Otherwise the node may have been seen again afterwards.
            var observers = peers[node] is { Last: null, Stored.Fenced: false } ? _view.Without(cluster.Self) : _view;
            if (node == cluster.Self || peers.Up.Contains(node)
                || (_attempts.TryGetValue(node, out var known) && known.Incarnation == incarnation && known.DoneAt != Instant.Never)
                || !_evidence.IsLatest(observers, node, incarnation))
                continue;
            Failing = Failing.Without(node);
            _deputies.End(node);
            _attempts[node] = new Attempt
            {
                Known = _evidence.Snapshot(node),
                Incarnation = incarnation,
                DoneAt = step.Now - LeaseMath.OnAnotherClock(since),
                RetryAt = step.Now + cluster.Initdead,
            };
        }
    }

    private FenceEntry[] PeerReports()
    {
        List<FenceEntry>? all = null;
        foreach (var other in peers.Up)
        {
            if (peers[other].Last!.Fenced is { Length: > 0 } reports)
                (all ??= []).AddRange(reports);
        }

        return all?.ToArray() ?? [];
    }

    /// <summary>A peer is fencing the node, or fenced it so recently that it may not be back yet.</summary>
    private bool PeerFences(int other)
    {
        var incarnation = peers[other].Last?.Incarnation ?? 0;
        foreach (var report in PeerReports())
        {
            if (report.Node == other && (incarnation == 0 || incarnation == report.Incarnation)
                && report.Since < (report.Off ? cluster.Initdead : RequestTimeout))
                return true;
        }

        return false;
    }

    /// <summary>The fencing was confirmed, and the node's heartbeats have ceased.</summary>
    private bool Succeeded(int other, Attempt attempt) =>
        attempt.Known is not null && attempt.DoneAt <= step.Now && peers[other].ReceivedAt <= attempt.DoneAt + cluster.Deadtime;

    /// <summary>Where one vote is enough, a fenced node can reboot and start groups unnoticed, but only after initdead.</summary>
    private bool IsStillOff(Attempt attempt) => quorum.Exclusive || LeaseMath.OnAnotherClock(step.Now - attempt.DoneAt) < cluster.Initdead;

    private sealed class Attempt
    {
        /// <summary>As of the request: a machine that is back before the device answers is another incarnation.</summary>
        public IncarnationSnapshot? Known { get; set; }

        /// <summary>The target's, as of the request; 0: none was ever seen.</summary>
        public ulong Incarnation { get; set; }

        /// <summary>Never: no request is open.</summary>
        public Instant RequestedAt { get; set; } = Instant.Never;

        /// <summary>Never: not confirmed yet.</summary>
        public Instant DoneAt { get; set; } = Instant.Never;

        public Instant RetryAt { get; set; }

        public int Failures { get; set; }

        /// <summary>Neither an operator nor a failed stop asks for it.</summary>
        public bool IsForSilence { get; set; } = true;

        public bool IsWithdrawn { get; set; }

        /// <summary>Requests in a row that hit a later incarnation than the one that was meant.</summary>
        public int LateHits { get; set; }
    }
}
