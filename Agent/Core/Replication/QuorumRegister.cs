using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>
/// A record that is replicated through heartbeats. As in Paxos, a view's term is the ballot: a node writes only in an installed view,
/// so it has first read what a majority stored in earlier ones.
/// </summary>
internal abstract class QuorumRegister<T>(
    ClusterConfig cluster, PeerTable peers, Electorate quorum, ViewAgreement views, PeerRecords peerRecords, T onDisk) : IQuorumRegister
    where T : class, IEquatable<T>
{
    private NodeSet _wentBack;

    public abstract string Name { get; }

    public T Record { get; private set; } = onDisk;

    public T OnDisk { get; set; } = onDisk;

    public bool IsStored => Record.Equals(OnDisk);

    /// <summary>
    /// What heartbeats report as stored. A restored member does not know that it must not count, so a node that does withholds its own
    /// vote in its place.
    /// </summary>
    public bool Vouches => IsStored
        && ((_wentBack & views.Accepted.Members).IsEmpty || AreEnough(Members(entry => TermOf(entry.Record) > 0) - _wentBack));

    public bool IsEmpty => TermOf(Read()) == 0;

    public bool IsRemembered => TermOf(OnDisk) > 0;

    public bool CanWrite =>
        views.Installed && TermOf(Record) <= Term && Term >= quorum.LeastRecordTerm && IsMajority(views.Accepted.Members);

    public bool IsOfThisView => TermOf(Record) == Term;

    /// <summary>A node that has lost its disk, or gone back to a backup, cannot vouch that an absent voter has no later record.</summary>
    public bool HasReadLatest =>
        AreEnough(Members(entry => TermOf(entry.Record) > 0 && (entry.Stored || TermOf(entry.Record) == Term)) - _wentBack);

    /// <summary>
    /// Every member reports it, so none of them wrote another one at the same time. A majority has stored it, so later views read it.
    /// </summary>
    public bool IsCommitted => IsOfThisView && Members(entry => IsSameWrite(entry.Record, Record)) == views.Accepted.Members
        && IsMajority(Members(entry => entry.Stored));

    /// <summary>Some node's last heartbeat had no entry for this register, as when its revision lacks the resource.</summary>
    public bool HasPeerWithoutEntry
    {
        get
        {
            foreach (var other in cluster.Nodes.Without(cluster.Self))
            {
                if (peers[other].Last is not null && EntryOf(other) is null)
                    return true;
            }

            return false;
        }
    }

    public bool HasMemberWithoutEntry => Members(_ => true) != views.Accepted.Members;

    protected ulong Term => views.Accepted.Id.Term;

    protected string Self => cluster.Name(cluster.Self);

    /// <summary>
    /// A node without a record adopts only one of its own view, whose writer has read a majority. Any node waits until the peer has heard
    /// it, so that the peer sees which record it came with. After a lost disk, a node outside may have this term from another view.
    /// </summary>
    public void AdoptLatest()
    {
        _wentBack = NodeSet.None;
        var members = views.Installed ? views.Accepted.Members : NodeSet.None;
        foreach (var other in peers.Up)
        {
            if (EntryOf(other) is not var (theirs, stored))
                continue;
            if (peerRecords.HasGoneBack(Name, other, PositionOf(theirs), stored, members.Contains(other) && TermOf(theirs) == Term))
                _wentBack = _wentBack.With(other);
            if (IsLater(theirs, Record) && IsWhole(theirs) && peers[other].Last!.Up.Contains(cluster.Self)
                && (TermOf(theirs) == Term ? views.Accepted.Members.Contains(other) : TermOf(Record) > 0))
                Set(theirs);
        }

        views.RefuseTermsUpTo(TermOf(Record));
    }

    /// <summary>The latest record of any member. It differs from <see cref="Record"/> only while this node cannot adopt it.</summary>
    public T Read()
    {
        var latest = Record;
        foreach (var member in views.Accepted.Members & peers.Up)
        {
            if (EntryOf(member) is { Record: var theirs } && IsLater(theirs, latest))
                latest = theirs;
        }

        return latest;
    }

    /// <summary>The term is that of the view in which it was written; 0: the node has no record.</summary>
    protected abstract (ulong Term, ulong Number) PositionOf(T record);

    protected abstract bool IsLater(T record, T than);

    protected abstract bool IsSameWrite(T one, T other);

    protected virtual bool IsWhole(T record) => true;

    protected abstract (T Record, bool Stored)? EntryIn(Heartbeat packet);

    protected virtual void Set(T record) => Record = record;

    private (T Record, bool Stored)? EntryOf(int other) => peers[other].Last is { } packet ? EntryIn(packet) : null;

    private ulong TermOf(T record) => PositionOf(record).Term;

    /// <summary>Under each rule they are a majority, or no voter is absent.</summary>
    private bool AreEnough(NodeSet vouching) =>
        quorum.Counted.TrueForAll(rule => 2 * rule.Votes(vouching) > rule.Total || rule.Votes(views.Accepted.Members) == rule.Total);

    private bool IsMajority(NodeSet nodes) =>
        quorum.Quorate(nodes) && quorum.Counted.TrueForAll(rule => 2 * rule.Votes(nodes) > rule.Total);

    private NodeSet Members(Func<(T Record, bool Stored), bool> matches)
    {
        var found = NodeSet.None;
        foreach (var member in views.Accepted.Members)
        {
            if ((member == cluster.Self ? (Record, IsStored) : EntryOf(member)) is { } entry && matches(entry))
                found = found.With(member);
        }

        return found;
    }
}
