using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>One disk's record. Any node with a copy may write it.</summary>
internal sealed class ReplicaRegister(
    StepContext step, ClusterConfig cluster, PeerTable peers, Electorate quorum, ViewAgreement views, PeerRecords peerRecords,
    ReplicaRecord onDisk)
    : QuorumRegister<ReplicaRecord>(cluster, peers, quorum, views, peerRecords, onDisk)
{
    public override string Name => Record.Disk;

    /// <summary>When this node last wrote or adopted a record.</summary>
    public Instant ChangedAt { get; private set; } = step.Now;

    public ReplicaEntry Entry => new(Record, Vouches || Record.Term == 0);

    public void Write(IReadOnlyList<string> current, ReplicaData? data) =>
        Set(new ReplicaRecord(Record.Disk, Term, Read().Number + 1, Self, current) { Data = data });

    /// <summary>Writes the latest record again in this view. It keeps its number, so a copy's concurrent write outranks it.</summary>
    public void Rewrite()
    {
        if (CanWrite && HasReadLatest && Read() is { Term: > 0 } latest && latest.Term < Term)
            Set(latest with { Term = Term });
    }

    protected override (ulong Term, ulong Number) PositionOf(ReplicaRecord record) => (record.Term, record.Number);

    protected override bool IsLater(ReplicaRecord record, ReplicaRecord than) => record.IsLaterThan(than);

    protected override bool IsSameWrite(ReplicaRecord one, ReplicaRecord other) => one.IsSameWrite(other);

    protected override void Set(ReplicaRecord record)
    {
        base.Set(record);
        (ChangedAt, step.Changed) = (step.Now, true);
    }

    protected override (ReplicaRecord Record, bool Stored)? EntryIn(Heartbeat packet)
    {
        foreach (var (record, stored) in packet.Replicas)
        {
            if (record.Disk == Record.Disk)
                return (record, stored);
        }

        return null;
    }
}
