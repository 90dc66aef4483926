using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Membership;

/// <summary>
/// Turns a partition into a view. One node proposes, a member accepts if the proposal equals its own partition, and the view is
/// installed once all have accepted. All of this is state that heartbeats repeat.
/// </summary>
internal sealed class ViewAgreement
{
    /// <summary>Terms are reserved on disk this many at a time, so that no write lies on the path of a failover.</summary>
    private const ulong Reserve = 1024;

    private readonly StepContext _step;
    private readonly ClusterConfig _cluster;
    private readonly LocalNode _self;
    private readonly PeerTable _peers;
    private readonly Electorate _quorum;
    private readonly Proposers _proposers;
    private ulong _requiredTerm;
    private ulong _ceiling;
    private ulong _ceilingRequested;
    private ulong _highestSeen;
    private int _refusals;
    private bool _resigned;
    private NodeSet _refusedMembers;
    private Instant _retryAt = Instant.Past;
    private NodeSet _loggedMembers;
    private ulong _loggedTerm;

    public ViewAgreement(
        StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, Electorate quorum, ulong persistedCeiling)
    {
        (_step, _cluster, _self, _peers, _quorum) = (step, cluster, self, peers, quorum);
        _proposers = new Proposers(step, cluster, peers);
        // Below the ceiling anything may have been accepted before the restart; a view is never resumed.
        Floor = persistedCeiling;
        _ceiling = persistedCeiling;
    }

    /// <summary>The view accepted last. This node grants to its members.</summary>
    public View Accepted { get; private set; } = View.None;

    public View Proposed { get; private set; } = View.None;

    /// <summary>No term up to this one is ever accepted again.</summary>
    public ulong Floor { get; private set; }

    public ulong HighestKnownTerm => Math.Max(_highestSeen, Math.Max(Floor, Proposed.Id.Term));

    /// <summary>The first packet after the acceptance. A report that echoes it was made with knowledge of the view.</summary>
    public ulong AcceptedAtSequence { get; private set; }

    public bool Coordinates =>
        !Accepted.Id.IsNone && Accepted.Id.Proposer == _cluster.Self && Accepted.Id.ProposerIncarnation == _self.Incarnation;

    /// <summary>All members are up, and have accepted the same view.</summary>
    public bool Installed
    {
        get
        {
            if (Accepted.Id.IsNone)
                return false;
            foreach (var member in Accepted.Members.Without(_cluster.Self))
            {
                if (!AcceptedBy(member))
                    return false;
            }

            return true;
        }
    }

    public bool AcceptedBy(int member) =>
        member == _cluster.Self || (_peers.Up.Contains(member) && _peers[member].Last is { } last && last.Accepted == Accepted);

    /// <summary>The stored ceiling has to stay above the peers' terms.</summary>
    public void Received(Heartbeat packet) => _highestSeen = Math.Max(_highestSeen, packet.HighestTerm);

    /// <summary>
    /// For a peer's first accepted packet. Views are proposed only to live peers, so any term up to then was meant for an earlier
    /// incarnation of this node, and its orders may rest on that one's reports. Those terms are refused, whatever is on disk.
    /// </summary>
    public void RefuseTermsOf(Heartbeat packet)
    {
        if (packet.HighestTerm > Floor)
            (Floor, _step.Changed) = (packet.HighestTerm, true);
    }

    /// <summary>For an adopted record. Its writer may lose its disk and propose that term again, and take the record for new.</summary>
    public void RefuseTermsUpTo(ulong term)
    {
        if (term > Floor)
            (Floor, _step.Changed) = (term, true);
    }

    /// <summary>The previous process accepted no term above this one, so the rest up to the stored ceiling is free.</summary>
    public void ResumeAbove(ulong term) => Floor = term;

    public void Persisted(ulong ceiling) => _ceiling = Math.Max(_ceiling, ceiling);

    /// <summary>The ceiling on disk, or being written.</summary>
    public ulong CeilingRequested => Math.Max(_ceilingRequested, _ceiling);

    /// <summary>The ceiling to write next, or 0. It is requested early, so that no failover waits for a disk.</summary>
    public ulong CeilingWanted()
    {
        var wanted = HighestKnownTerm + Reserve;
        if (_ceilingRequested >= wanted - (Reserve / 2))
            return 0;
        _ceilingRequested = wanted;
        return wanted;
    }

    /// <summary>The partition needs a new view, and this node may not accept its term before the disk has a higher ceiling.</summary>
    public bool WaitsForDisk(NodeSet partition) => !IsInstalled(partition) && HighestTerm(partition) >= _ceiling;

    /// <summary>This incarnation grants nothing and accepts no view any more.</summary>
    public void Resign() => (Accepted, Proposed, _resigned) = (View.None, View.None, true);

    /// <summary>Accepts what may be accepted and proposes what should be; true when the accepted view changed.</summary>
    /// <param name="hasTurn">This node proposes even if it is not preferred.</param>
    /// <param name="renews">This node proposes even the members of an installed view again.</param>
    public bool Advance(NodeSet partition, bool hasTurn, bool renews)
    {
        var before = Accepted;
        AcceptBest(partition);
        Propose(partition, hasTurn, renews && Accepted == before && Accepted.Members == partition);
        if ((Accepted.Members != _refusedMembers && Installed) || !_quorum.Quorate(partition))
            (_refusedMembers, _retryAt) = (NodeSet.None, Instant.Past); // if that partition returns, it is proposed without a back-off
        LogInstalled();
        return Accepted != before;
    }

    /// <summary>When a refused proposal is tried again, or this node's turn comes.</summary>
    public Instant NextDeadline => Instant.Min(_retryAt > _step.Now ? _retryAt : Instant.Never, _proposers.TurnAt);

    /// <summary>
    /// Has an installed view with a lower term replaced. Not sooner, because a failover or a planned restart would wait for the disks
    /// to reserve the new terms.
    /// </summary>
    public void RequireTerm(ulong least)
    {
        if (Accepted.Id.Term >= least || _requiredTerm >= least || !Installed)
            return;
        (_requiredTerm, Floor, _retryAt, _step.Changed) = (least, Math.Max(Floor, least), Instant.Past, true);
    }

    private void AcceptBest(NodeSet partition)
    {
        foreach (var other in _peers.Up)
        {
            var proposed = _peers[other].Last!.Proposed;
            if (!proposed.Id.IsNone && proposed.Id.Proposer == other && proposed.Id.ProposerIncarnation == _peers[other].Last!.Incarnation
                && proposed.Members == partition && Acceptable(proposed))
                Accept(proposed);
        }
    }

    private bool Acceptable(View view) =>
        !_resigned
        && view.Id.Term > Floor
        && view.Id.Term <= _ceiling
        && view.Members.Contains(_cluster.Self)
        && view.Members.Without(_cluster.Self).IsSubsetOf(_peers.Up)
        && _quorum.Quorate(view.Members);

    private void Accept(View view)
    {
        Accepted = view;
        Floor = view.Id.Term;
        AcceptedAtSequence = _peers.Sent.Next;
        _step.Changed = true;
        _step.Emit(EventKind.ViewAccepted, EventSeverity.Info,
            ("term", EventField.Number((long)view.Id.Term)), ("members", _cluster.Names(view.Members)),
            ("coordinator", _cluster.Name(view.Id.Proposer)));
    }

    private void Propose(NodeSet partition, bool hasTurn, bool renews)
    {
        hasTurn |= renews;
        hasTurn |= _proposers.TakeTurn(MayLackProposer(partition) ? partition : NodeSet.None);
        if (!(hasTurn || _proposers.IsPreferred(partition, Accepted)) || !_quorum.Quorate(partition))
        {
            if (!Proposed.Id.IsNone && Proposed != Accepted)
                Withdraw();
            return;
        }

        if (!EveryoneSees(partition) || (IsProposed(partition) && !renews))
            return;
        if (!hasTurn && partition == _refusedMembers && _step.Now < _retryAt)
            return;
        var term = HighestTerm(partition) + 1;
        var view = new View(new ViewId(term, _cluster.Self, _self.Incarnation), partition);
        if (!Acceptable(view))
            return;
        BackOff(partition);
        Proposed = view;
        _step.Emit(EventKind.ViewProposed, EventSeverity.Debug, ("term", EventField.Number((long)term)),
            ("members", _cluster.Names(partition)));
        Accept(view);
    }

    /// <summary>Ranks may differ, and a coordinator need not raise its term before a member has left its view.</summary>
    private bool MayLackProposer(NodeSet partition) =>
        (Accepted.Id.Term < _requiredTerm || (!_peers.AllHave(_cluster.Revision, partition) && !IsInstalled(partition)))
        && EveryoneSees(partition) && _quorum.Quorate(partition);

    private bool IsInstalled(NodeSet partition) => Accepted.Members == partition && Installed;

    /// <summary>This node has proposed the partition, and every member has accepted it or still may.</summary>
    private bool IsProposed(NodeSet partition) =>
        Coordinates && Accepted.Members == partition && Accepted == Proposed && Accepted.Id.Term >= _requiredTerm && !Refused(partition);

    /// <summary>A member can no longer accept what is proposed.</summary>
    private bool Refused(NodeSet partition)
    {
        foreach (var member in partition.Without(_cluster.Self))
        {
            var last = _peers[member].Last!;
            if (last.Accepted != Proposed && last.HighestTerm >= Proposed.Id.Term)
                return true;
        }

        return false;
    }

    private bool EveryoneSees(NodeSet partition)
    {
        foreach (var member in partition.Without(_cluster.Self))
        {
            if (!_peers.Up.Contains(member) || _peers[member].Last!.Partition != partition)
                return false;
        }

        return true;
    }

    private ulong HighestTerm(NodeSet partition)
    {
        var highest = Math.Max(Floor, Proposed.Id.Term);
        foreach (var member in partition.Without(_cluster.Self))
            highest = Math.Max(highest, _peers[member].Last!.HighestTerm);
        return highest;
    }

    /// <summary>
    /// The first proposal of a partition goes out at once; repeated ones wait longer and longer, up to sixteen keepalives.
    /// </summary>
    private void BackOff(NodeSet partition)
    {
        _refusals = partition == _refusedMembers ? Math.Min(_refusals + 1, 4) : 0;
        _refusedMembers = partition;
        _retryAt = _step.Now + (_cluster.Keepalive * (1 << _refusals));
    }

    private void Withdraw()
    {
        Proposed = View.None;
        _step.Changed = true;
    }

    private void LogInstalled()
    {
        if (!Installed || (_loggedTerm == Accepted.Id.Term && _loggedMembers == Accepted.Members))
            return;
        _loggedMembers = Accepted.Members;
        _loggedTerm = Accepted.Id.Term;
        var rule = _quorum.Deciding(Accepted.Members);
        _step.Emit(EventKind.ViewInstalled, EventSeverity.Info,
            ("term", EventField.Number((long)Accepted.Id.Term)),
            ("members", _cluster.Names(Accepted.Members)),
            ("coordinator", _cluster.Name(Accepted.Id.Proposer)),
            ("votes", EventField.Number(rule.Votes(Accepted.Members))),
            ("needed", EventField.Number(rule.Needed)));
    }
}
