using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Quorum;

/// <summary>
/// Whose votes count while voters, votes or policy change. The coordinator of an installed view proposes its revision's rule; from then on every
/// count needs both rules. When all members have it on disk they support nobody who counts without it; when all that they promised
/// before is over, the new rule stands alone. A view is a ballot of Paxos (Lamport, 1998): who coordinates the next one carries the proposal
/// of the highest term on, so no two rules are ever agreed on in the place of one. docs/protocol.md has the argument.
/// </summary>
internal sealed class Electorate
{
    /// <summary>One view may agree on several changes, one after the other.</summary>
    private const int SinceBits = 16;

    private readonly NodeContext _node;
    private VoteState _wanted;
    private VoteRecord? _writing;
    private QuorumRule _declared;
    private bool _onDisk;

    /// <summary>From when no promise is left that was given to someone who counts without the change; never: such promises are still given.</summary>
    private Instant _closedAt = Instant.Never;

    public Electorate(NodeContext node, QuorumRule declared, VoteRecord? onDisk, Instant forgottenUntil)
    {
        _node = node;
        _declared = declared;
        Count(_wanted = onDisk?.Read(node.Roster) ?? new VoteState(0, declared));
        _onDisk = onDisk is not null;
        if (State.PendingTerm > 0)
            _closedAt = forgottenUntil;
    }

    /// <summary>What is counted and told: on disk, unless nobody has agreed yet.</summary>
    public VoteState State { get; private set; } = VoteState.None;

    /// <summary>The change is known to every member, and no promise is left that was given without it.</summary>
    public bool Closed => State.PendingTerm > 0 && _closedAt <= _node.Now;

    public Instant NextDeadline => _closedAt > _node.Now ? _closedAt : Instant.Never;

    public bool Exclusive => Counted.TrueForAll(rule => rule.Exclusive);

    /// <summary>Every count needs a quorum of each.</summary>
    public List<QuorumRule> Counted { get; private set; } = [];

    /// <summary>Whose votes count for one of the rules.</summary>
    public NodeSet Voters { get; private set; }

    /// <summary>Who loses quorum may go on: nobody takes over from a silent node that is not fenced.</summary>
    public bool FencingGates => Counted.Exists(rule => Has(rule, QuorumTraits.RunsWithoutQuorum));

    /// <summary>This node may go on without quorum: every rule that anybody may count says so.</summary>
    public bool RunsWithoutQuorum => Counted.TrueForAll(rule => Has(rule, QuorumTraits.RunsWithoutQuorum));

    /// <summary>
    /// What the newest revision gives it: only a preference between partitions that are each enough. Everybody comes to hold the same revision, while
    /// what they count may differ until they agree, and who prefers another partition than the rest keeps them from agreeing.
    /// </summary>
    public int VotesOf(int node) => _declared.VotesOf(node);

    /// <summary>What people are told of: the rule by which these nodes are too few, else the agreed one.</summary>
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
    /// Enough by what each of them counts. While votes change that differs, and who preferred a partition that its other members cannot agree to would
    /// keep them from the one that they can.
    /// </summary>
    public bool QuorateForEach(NodeSet nodes)
    {
        if (!Quorate(nodes))
            return false;
        foreach (var other in nodes & _node.Up)
        {
            var told = _node.Peer(other).Last!.Votes;
            if (!Quorate(told.Agreed, nodes) || (told.Pending is { } pending && !Quorate(pending, nodes)))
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
    /// Before anybody has agreed heads count too: a node that lost its disk knows the newest votes alone, and may not be a majority by itself.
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
        _node.Learn(Voters);
    }

    /// <summary>Whether a node that counts so may have my support: its quorum and every later one must share a node.</summary>
    public bool Counts(VoteState told)
    {
        if (State.Since == 0 || told.Since > State.Since)
            return true;
        if (told.Since == State.Since)
            return _closedAt == Instant.Never || told.PendingTerm == State.PendingTerm || Equals(told.Pending, State.Pending);
        return _closedAt == Instant.Never && told.Pending is not null && told.Pending.Equals(State.Agreed);
    }

    /// <summary>What a newer revision declares is only proposed: it counts once a view has agreed.</summary>
    public void Follow(QuorumRule declared) => _declared = declared;

    /// <summary>What must be on disk before it is counted; null when all is, or is being written.</summary>
    public VoteRecord? ToWrite()
    {
        if ((_wanted == State && _onDisk) || _writing is not null)
            return null;
        return _writing = VoteRecord.Of(_wanted, _node.Roster);
    }

    /// <summary>The newest record: every write has one.</summary>
    public VoteRecord Record => _writing ?? VoteRecord.Of(State, _node.Roster);

    /// <summary>True when other votes count from now on.</summary>
    public bool Persisted(VoteRecord? record)
    {
        if (record is null || record != _writing)
            return false;
        _writing = null;
        _onDisk = true;
        var state = record.Read(_node.Roster);
        if (state.Since != State.Since || state.PendingTerm != State.PendingTerm)
            _closedAt = Instant.Never;
        Count(state);
        _node.Changed = true;
        return true;
    }

    public void Advance(ViewAgreement views, TimeSpan longestPromise)
    {
        foreach (var other in _node.Up)
        {
            var told = _node.Peer(other).Last!.Votes;
            if (IsLater(told, _wanted) && MayTakeOver(told))
                _wanted = told with { Agreed = Newer(told.Agreed), PendingTerm = 0, Pending = null };
            else if (_wanted.NamesStrangers)
                _wanted = _wanted.NamedBy(told);
        }

        if (_wanted != State || !views.Installed)
            return;
        if (State.PendingTerm > 0 && _closedAt == Instant.Never && Everyone(views, told => told.Since == State.Since && told.PendingTerm == State.PendingTerm))
        {
            _closedAt = _node.Now + longestPromise;
            _node.Changed = true;
        }

        if (views.Coordinates)
            Coordinate(views);
        else if (_node.Peer(views.Accepted.Id.Proposer).Last!.Votes is var proposed && proposed.Since == State.Since
            && proposed.PendingTerm == views.Accepted.Id.Term && proposed.PendingTerm != State.PendingTerm)
            _wanted = proposed;
    }

    /// <summary>Two agreements have one name only where a majority lost its disks and began anew: then the newer revision's counts, so that all come to the same.</summary>
    private static bool IsLater(VoteState told, VoteState than) =>
        told.Since > than.Since || (told.Since == than.Since && told.Since > 0 && told.Agreed.Revision > than.Agreed.Revision);

    /// <summary>
    /// Later agreements have later revisions, unless a majority lost its disks and began again with low terms. Its members then keep their
    /// rule under the higher name, because others already count by that rule.
    /// </summary>
    private QuorumRule Newer(QuorumRule told) =>
        _wanted.Since > 0 && _wanted.Agreed.Revision > told.Revision && !_wanted.Agreed.Equals(told) ? _wanted.Agreed : told;

    /// <summary>
    /// A node without memory may itself have agreed to the votes that its revision declares, and the teller may have missed that. So it goes back to older
    /// votes only while it hears a quorum by the declared ones, or by those it began with: that would know.
    /// </summary>
    private bool MayTakeOver(VoteState told) =>
        _wanted.Since > 0 || told.Agreed.Revision >= _declared.Revision || told.Agreed.Equals(_declared)
        || _declared.Quorate(_node.Up.With(_node.Self)) || Quorate(_node.Up.With(_node.Self));

    private void Coordinate(ViewAgreement views)
    {
        var term = views.Accepted.Id.Term;
        if (!Everyone(views, told => told.Since == State.Since))
            return;
        if (State.PendingTerm == term)
        {
            if (Closed && EveryoneClosed(views))
                _wanted = new VoteState(Math.Max(term << SinceBits, State.Since + 1), State.Pending!);
            return;
        }

        if ((HighestPending(views) ?? Change()) is { } rule && Quorate(rule, views.Accepted.Members) && AllWhoLoseRightsHear(rule, views.Accepted.Members))
            _wanted = State with { PendingTerm = term, Pending = rule };
    }

    /// <summary>
    /// Who goes on without quorum, or has it by its own vote, must hear that it no longer may: else it runs on, or begins anew after it was fenced, while
    /// the others take its silence for a lease that has ended.
    /// </summary>
    private bool AllWhoLoseRightsHear(QuorumRule rule, NodeSet members)
    {
        if ((State.Agreed.Traits & ~rule.Traits & (QuorumTraits.RunsWithoutQuorum | QuorumTraits.AnyVote)) == QuorumTraits.None)
            return true;
        foreach (var other in _node.Nodes - members)
        {
            if (_node.Declared(other) is not null)
                return false;
        }

        return true;
    }

    /// <summary>What may have been agreed on by a view that is gone.</summary>
    private QuorumRule? HighestPending(ViewAgreement views)
    {
        var highest = State;
        foreach (var member in views.Accepted.Members.Without(_node.Self))
        {
            if (_node.Peer(member).Last!.Votes is var told && told.PendingTerm > highest.PendingTerm)
                highest = told;
        }

        return highest.Pending;
    }

    private QuorumRule? Change() =>
        State.Since == 0 || (_declared.Revision > State.Agreed.Revision && !_declared.Equals(State.Agreed)) ? _declared : null;

    private bool Everyone(ViewAgreement views, Func<VoteState, bool> says)
    {
        foreach (var member in views.Accepted.Members.Without(_node.Self))
        {
            if (!says(_node.Peer(member).Last!.Votes))
                return false;
        }

        return true;
    }

    private bool EveryoneClosed(ViewAgreement views)
    {
        foreach (var member in views.Accepted.Members.Without(_node.Self))
        {
            if (_node.Peer(member).Last is not { VotesClosed: true } last || last.Votes.PendingTerm != State.PendingTerm)
                return false;
        }

        return true;
    }

    private bool Quorate(QuorumRule rule, NodeSet nodes) => rule.Quorate(nodes) && Reached(rule, nodes);

    private bool Reached(QuorumRule rule, NodeSet nodes)
    {
        if (!Has(rule, QuorumTraits.PingDecides) || (nodes.Contains(_node.Self) && _node.ReachesPing))
            return true;
        foreach (var other in nodes & _node.Up)
        {
            if (_node.Peer(other).Last!.ReachesPing)
                return true;
        }

        return false;
    }

    private static bool Has(QuorumRule rule, QuorumTraits trait) => rule.Traits.HasFlag(trait);
}
