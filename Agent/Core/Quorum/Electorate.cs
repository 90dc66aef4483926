using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Quorum;

/// <summary>
/// The voting rules in force, with joint consensus for a change. The coordinator proposes its revision's rule, and a node that has stored
/// it needs a quorum under both. Once all members have, they stop granting to nodes that count without it; when their earlier grants have
/// expired, the new rule applies alone. A view is a Paxos ballot (Lamport, 1998): the next coordinator continues the proposal with the
/// highest term, so two rules are never agreed for one slot. docs/dev/protocol.md has the argument.
/// </summary>
internal sealed class Electorate
{
    /// <summary>One view may agree on several changes, one after the other.</summary>
    private const int SinceBits = 16;

    /// <summary>Terms for 262,000 restarts between two agreements.</summary>
    private const int TermBits = 28;

    /// <summary>Terms for 1,000 restarts of voters that went on without the nodes that an operator then recovers.</summary>
    public const ulong RecoveryTerms = 1 << 20;

    /// <summary>Above it, a term would not fit into <see cref="VoteState.Since"/>.</summary>
    private const long LastRevisionWithOwnTerms = 1_000_000;

    private readonly StepContext _step;
    private readonly ClusterConfig _cluster;
    private readonly LocalNode _self;
    private readonly PeerTable _peers;
    private VoteState _wanted;
    private VoteRecord? _writing;
    private QuorumRule _declared;
    private bool _onDisk;
    private RecordState _records;

    /// <summary>
    /// When the last grant to a node that counts without the pending rule expires; never while such grants are still given.
    /// </summary>
    private Instant _closedAt = Instant.Never;

    public Electorate(
        StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, QuorumRule declared, VoteRecord? onDisk,
        Instant forgottenUntil)
    {
        (_step, _cluster, _self, _peers) = (step, cluster, self, peers);
        _declared = declared;
        Count(_wanted = onDisk?.Read(cluster.Roster) ?? new VoteState(0, declared));
        _onDisk = onDisk is not null;
        if (State.PendingTerm > 0)
            _closedAt = forgottenUntil;
    }

    /// <summary>What this node counts by and reports. It is on disk, unless nothing was agreed yet.</summary>
    public VoteState State { get; private set; } = VoteState.None;

    /// <summary>Every member has the pending rule, all grants given without it have expired, and the records have been read.</summary>
    public bool Closed => State.PendingTerm > 0 && _closedAt <= _step.Now && _records != RecordState.Unread;

    /// <summary>The rule is being replaced, or this node's revision asks for that.</summary>
    public bool IsChanging => State.Since > 0 ? (State.Pending ?? Change()) is not null : State.Pending?.Equals(State.Agreed) == false;

    /// <summary>No record is written in a lower term, so whatever a removed voter still has is older, even if all others forget.</summary>
    public ulong LeastRecordTerm => (ulong)(Math.Clamp(State.Agreed.Revision, 1, LastRevisionWithOwnTerms) - 1) << TermBits;

    public Instant NextDeadline => _closedAt > _step.Now ? _closedAt : Instant.Never;

    public bool Exclusive => Counted.TrueForAll(rule => rule.Exclusive);

    /// <summary>Every count needs a quorum of each.</summary>
    public List<QuorumRule> Counted { get; private set; } = [];

    /// <summary>Whose votes count for one of the rules.</summary>
    public NodeSet Voters { get; private set; }

    /// <summary>A node without quorum may keep its groups, so even addresses are taken over only after fencing.</summary>
    public bool AlwaysNeedsFencing => Counted.Exists(rule => Has(rule, QuorumTraits.RunsWithoutQuorum));

    /// <summary>The group may keep running on a node without a lease, so a takeover needs more than the end of the grants.</summary>
    public bool OutlivesLease(Group group) =>
        group.Resources.Any(resource => resource.Exclusive && (AlwaysNeedsFencing || !resource.EndsWithLease));

    /// <summary>This node keeps its groups without quorum, because every rule in force allows it.</summary>
    public bool RunsWithoutQuorum => Counted.TrueForAll(rule => Has(rule, QuorumTraits.RunsWithoutQuorum));

    /// <summary>
    /// By the newest revision, and only to choose among quorate partitions. All nodes converge on that revision, while their rules in
    /// force may differ, and different choices would prevent a view.
    /// </summary>
    public int VotesOf(int node) => _declared.VotesOf(node);

    /// <summary>It votes under a rule in force by which this node's own votes are no quorum.</summary>
    public bool MayNeedVoteOf(int other) =>
        Counted.Exists(rule => rule.Nodes.Contains(other) && !rule.Quorate(NodeSet.None.With(_cluster.Self)));

    /// <summary>For operators: a rule under which these nodes have no quorum, else the agreed one.</summary>
    public QuorumRule Deciding(NodeSet nodes) => Counted.Find(rule => !Quorate(rule, nodes)) ?? State.Agreed;

    public bool Quorate(NodeSet nodes)
    {
        foreach (var rule in Counted)
        {
            if (!Quorate(rule, nodes))
                return false;
        }

        return true;
    }

    /// <summary>
    /// Quorate under each member's own rules. These differ during a change, and choosing a partition that a member cannot accept would
    /// prevent a view.
    /// </summary>
    public bool QuorateForEach(NodeSet nodes)
    {
        if (!Quorate(nodes))
            return false;
        foreach (var other in nodes & _peers.Up)
        {
            var reported = _peers[other].Last!.Votes;
            if (!Quorate(reported.Agreed, nodes) || (reported.Pending is { } pending && !Quorate(pending, nodes)))
                return false;
        }

        return true;
    }

    public Instant LatestWithQuorum(NodeSet nodes, ReadOnlySpan<Instant> times)
    {
        var latest = Instant.Never;
        foreach (var rule in Counted)
            latest = Instant.Min(latest, Reached(rule, nodes) ? rule.LatestWithQuorum(nodes, times) : Instant.Past);
        return latest;
    }

    /// <summary>
    /// Before the first agreement, a majority of nodes is needed too: a node that has lost its disk knows only the newest votes, and must
    /// not be a quorum by itself.
    /// </summary>
    private void Count(VoteState state)
    {
        State = state;
        Counted = [state.Agreed];
        if (state.Pending is { } pending)
            Counted.Add(pending);
        if (state.Since == 0 && state.Agreed.Exclusive)
            Counted.Add(new QuorumRule(0, QuorumTraits.None, 0, state.Agreed.Heads()));
        Voters = NodeSet.None;
        foreach (var rule in Counted)
            Voters |= rule.Nodes;
        _cluster.SetVoters(Voters);
    }

    /// <summary>A node gets grants only if its quorums intersect with all later ones.</summary>
    public bool MayGrantTo(VoteState reported)
    {
        if (State.Since == 0 || reported.Since > State.Since)
            return true;
        if (reported.Since == State.Since)
            return _closedAt == Instant.Never || reported.PendingTerm == State.PendingTerm || Equals(reported.Pending, State.Pending);
        return _closedAt == Instant.Never && reported.Pending is not null && reported.Pending.Equals(State.Agreed);
    }

    /// <summary>A revision's rule is only proposed. It counts once a view has agreed on it.</summary>
    public void ApplyRevision(QuorumRule declared) => _declared = declared;

    /// <summary>
    /// Replaces the rule without an agreement, on an operator's word. The nodes that are up adopt it like any later one. It has the number
    /// of the current revision, whose rule returns as soon as a view has quorum under it.
    /// </summary>
    /// <param name="highestTerm">The highest that this node knows of.</param>
    /// <returns>The term above which the next view must lie, so that its records replace any that the lost voters have.</returns>
    public ulong GiveUp(NodeSet lost, ulong highestTerm)
    {
        var remaining = _declared.Among(_declared.Nodes - lost);
        if (remaining.Total == 0)
            return 0;
        var term = Math.Max(highestTerm, _wanted.Since >> SinceBits) + RecoveryTerms;
        _wanted = new VoteState(term << SinceBits, remaining);
        _step.Changed = true;
        return term;
    }

    /// <summary>What must be on disk before it is counted; null when all is, or is being written.</summary>
    public VoteRecord? ToWrite()
    {
        if ((_wanted == State && _onDisk) || _writing is not null)
            return null;
        return _writing = VoteRecord.Of(_wanted, _cluster.Roster);
    }

    /// <summary>The newest record: every write has one.</summary>
    public VoteRecord Record => _writing ?? VoteRecord.Of(State, _cluster.Roster);

    /// <summary>True when the rules in force have changed.</summary>
    public bool Persisted(VoteRecord? record)
    {
        if (record is null || record != _writing)
            return false;
        _writing = null;
        _onDisk = true;
        var state = record.Read(_cluster.Roster);
        if (state.Since != State.Since || state.PendingTerm != State.PendingTerm)
            _closedAt = Instant.Never;
        Count(state);
        _step.Changed = true;
        return true;
    }

    /// <param name="view">The installed view; none while the accepted one is not installed.</param>
    public void Advance(View view, bool coordinates, TimeSpan longestGrant, RecordState records)
    {
        _records = records;
        foreach (var other in _peers.Up)
        {
            var reported = _peers[other].Last!.Votes;
            if (IsLater(reported, _wanted) && MayAdopt(reported))
                _wanted = reported with { Agreed = Newer(reported.Agreed), PendingTerm = 0, Pending = null };
            else if (_wanted.HasUnknownVoters)
                _wanted = _wanted.NamedBy(reported);
        }

        if (_wanted != State || view.Id.IsNone)
            return;
        if (State.PendingTerm > 0 && _closedAt == Instant.Never
            && Everyone(view, reported => reported.Since == State.Since && reported.PendingTerm == State.PendingTerm))
        {
            _closedAt = _step.Now + longestGrant;
            _step.Changed = true;
        }

        if (coordinates)
            Coordinate(view);
        else if (_peers[view.Id.Proposer].Last!.Votes is var proposed && proposed.Since == State.Since
            && proposed.PendingTerm == view.Id.Term && proposed.PendingTerm != State.PendingTerm)
            _wanted = proposed;
    }

    /// <summary>
    /// Two agreements have the same number only if a majority lost its disks and began anew. The newer revision then wins on every node.
    /// </summary>
    private static bool IsLater(VoteState reported, VoteState than) =>
        reported.Since > than.Since
            || (reported.Since == than.Since && reported.Since > 0 && reported.Agreed.Revision > than.Agreed.Revision);

    /// <summary>
    /// Later agreements have later revisions, unless a majority lost its disks and began again with low terms. Its members then keep their
    /// rule under the higher number, because others already count by that rule.
    /// </summary>
    private QuorumRule Newer(QuorumRule reported) =>
        _wanted.Since > 0 && _wanted.Agreed.Revision > reported.Revision && !_wanted.Agreed.Equals(reported) ? _wanted.Agreed : reported;

    /// <summary>
    /// A node without stored state may have agreed to its revision's votes, and the peer may have missed that. So it adopts older votes
    /// only while it reaches a quorum under the declared ones or its initial ones, which would know.
    /// </summary>
    private bool MayAdopt(VoteState reported) =>
        _wanted.Since > 0 || reported.Agreed.Revision >= _declared.Revision || reported.Agreed.Equals(_declared)
        || _declared.Quorate(_peers.Up.With(_cluster.Self)) || Quorate(_peers.Up.With(_cluster.Self));

    private void Coordinate(View view)
    {
        var (term, isCarriedOver) = (view.Id.Term, _records == RecordState.Committed);
        if (!Everyone(view, reported => reported.Since == State.Since))
            return;
        if (State.PendingTerm == term)
        {
            if (Closed && EveryoneClosed(view) && isCarriedOver)
                _wanted = new VoteState(Math.Max(term << SinceBits, State.Since + 1), State.Pending!);
            return;
        }

        if ((HighestPending(view) ?? (isCarriedOver ? Change() : null)) is { } rule && Quorate(rule, view.Members)
            && AllWhoLoseRightsAreMembers(rule, view.Members))
            _wanted = State with { PendingTerm = term, Pending = rule };
    }

    /// <summary>
    /// A node that may run without quorum, or on its own vote, must learn that this has ended. Otherwise it keeps running, or starts again
    /// after fencing, while the others take its silence for an expired lease.
    /// </summary>
    private bool AllWhoLoseRightsAreMembers(QuorumRule rule, NodeSet members)
    {
        if ((State.Agreed.Traits & ~rule.Traits & (QuorumTraits.RunsWithoutQuorum | QuorumTraits.AnyVote)) == QuorumTraits.None
            && (State.Agreed.Exclusive || !rule.Exclusive))
            return true;
        foreach (var other in _cluster.Nodes - members)
        {
            if (_cluster.Declared(other) is not null)
                return false;
        }

        return true;
    }

    /// <summary>A rule that an earlier view may have agreed on.</summary>
    private QuorumRule? HighestPending(View view)
    {
        var highest = State;
        foreach (var member in view.Members.Without(_cluster.Self))
        {
            if (_peers[member].Last!.Votes is var reported && reported.PendingTerm > highest.PendingTerm)
                highest = reported;
        }

        return highest.Pending;
    }

    private QuorumRule? Change()
    {
        if (State.Since == 0)
            return _declared;
        if (_declared.Equals(State.Agreed))
            return null;
        var isRecovered = _declared.Revision == State.Agreed.Revision && _declared.Among(State.Agreed.Nodes).Equals(State.Agreed);
        return isRecovered || _declared.Revision > State.Agreed.Revision ? _declared : null;
    }

    private bool Everyone(View view, Func<VoteState, bool> matches)
    {
        foreach (var member in view.Members.Without(_cluster.Self))
        {
            if (!matches(_peers[member].Last!.Votes))
                return false;
        }

        return true;
    }

    private bool EveryoneClosed(View view)
    {
        foreach (var member in view.Members.Without(_cluster.Self))
        {
            if (_peers[member].Last is not { VotesClosed: true } last || last.Votes.PendingTerm != State.PendingTerm)
                return false;
        }

        return true;
    }

    private bool Quorate(QuorumRule rule, NodeSet nodes) => rule.Quorate(nodes) && Reached(rule, nodes);

    private bool Reached(QuorumRule rule, NodeSet nodes)
    {
        if (!Has(rule, QuorumTraits.PingDecides) || (nodes.Contains(_cluster.Self) && _self.ReachesPing))
            return true;
        foreach (var other in nodes & _peers.Up)
        {
            if (_peers[other].Last!.ReachesPing)
                return true;
        }

        return false;
    }

    private static bool Has(QuorumRule rule, QuorumTraits trait) => rule.Traits.HasFlag(trait);
}
