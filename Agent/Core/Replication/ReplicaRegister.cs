using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>
/// One disk's record, replicated through heartbeats. As in Paxos, a view's term is the ballot: a node writes only in an installed view,
/// so it has first read what a majority stored in earlier ones.
/// </summary>
internal sealed class ReplicaRegister(
    StepContext step, ClusterConfig cluster, PeerTable peers, Electorate quorum, ViewAgreement views, ReplicaRecord onDisk)
{
    public ReplicaRecord Record { get; private set; } = onDisk;

    public ReplicaRecord OnDisk { get; set; } = onDisk;

    /// <summary>When this node last wrote or adopted a record.</summary>
    public Instant ChangedAt { get; private set; } = step.Now;

    public ReplicaEntry Entry => new(Record, Record == OnDisk);

    public bool CanWrite => views.Installed && Record.Term <= views.Accepted.Id.Term && IsMajority(views.Accepted.Members);

    public bool IsOfThisView => Record.Term == views.Accepted.Id.Term;

    /// <summary>A node that has lost its disk has no record, and so cannot vouch that an absent voter has no later one.</summary>
    public bool HasReadLatest => IsMajority(Members(entry => entry.Record.Term > 0))
        || quorum.Counted.TrueForAll(rule => rule.Votes(views.Accepted.Members) == rule.Total);

    /// <summary>
    /// Every member reports it, so none of them wrote another one at the same time. A majority has stored it, so later views read it.
    /// </summary>
    public bool IsCommitted => IsOfThisView && Members(entry => entry.Record.IsSameWrite(Record)) == views.Accepted.Members
        && IsMajority(Members(entry => entry.Stored));

    /// <summary>Whether some node's last heartbeat had no entry for this disk.</summary>
    public bool HasOlderAgent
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

    /// <summary>A node without a record adopts only one of its own view, whose writer has read a majority.</summary>
    public void AdoptLatest()
    {
        foreach (var other in peers.Up)
        {
            if (EntryOf(other) is { Record: var theirs } && theirs.IsLaterThan(Record)
                && (Record.Term > 0 || theirs.Term == views.Accepted.Id.Term))
                Set(theirs);
        }
    }

    /// <summary>The latest record of any member. It differs from <see cref="Record"/> only while this node has none.</summary>
    public ReplicaRecord Read()
    {
        var latest = Record;
        foreach (var member in views.Accepted.Members & peers.Up)
        {
            if (EntryOf(member) is { Record: var theirs } && theirs.IsLaterThan(latest))
                latest = theirs;
        }

        return latest;
    }

    public void Write(IReadOnlyList<string> current, ReplicaData? data) =>
        Set(new ReplicaRecord(Record.Disk, views.Accepted.Id.Term, Read().Number + 1, cluster.Name(cluster.Self), current) { Data = data });

    private void Set(ReplicaRecord record) => (Record, ChangedAt, step.Changed) = (record, step.Now, true);

    private bool IsMajority(NodeSet nodes) =>
        quorum.Quorate(nodes) && quorum.Counted.TrueForAll(rule => 2 * rule.Votes(nodes) > rule.Total);

    private NodeSet Members(Func<ReplicaEntry, bool> matches)
    {
        var found = NodeSet.None;
        foreach (var member in views.Accepted.Members)
        {
            if ((member == cluster.Self ? Entry : EntryOf(member)) is { } entry && matches(entry))
                found = found.With(member);
        }

        return found;
    }

    private ReplicaEntry? EntryOf(int other)
    {
        foreach (var entry in peers[other].Last?.Replicas ?? [])
        {
            if (entry.Record.Disk == Record.Disk)
                return entry;
        }

        return null;
    }
}
