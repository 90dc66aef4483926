using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>The record with all attributes. Only the coordinator writes it.</summary>
internal sealed class AttributeRegister(
    ClusterConfig cluster, PeerTable peers, Electorate quorum, ViewAgreement views, PeerRecords peerRecords, AttributeRecord onDisk)
    : QuorumRegister<AttributeRecord>(cluster, peers, quorum, views, peerRecords, onDisk)
{
    public override string Name => "";

    public AttributeTable Table => Record.Table ?? AttributeTable.Empty;

    /// <inheritdoc cref="AttributeStatus.Era"/>
    public ulong Era => Record.Term / Electorate.RecoveryTerms;

    public ulong NextNumber => Read().Number + 1;

    public void Write(AttributeTable table) => Set(new(Term, NextNumber, table));

    protected override (ulong Term, ulong Number) PositionOf(AttributeRecord record) => (record.Term, record.Number);

    protected override bool IsLater(AttributeRecord record, AttributeRecord than) =>
        record.Order(than) is not 0 and var order ? order > 0 : IsWhole(record) && !IsWhole(than);

    protected override bool IsSameWrite(AttributeRecord one, AttributeRecord other) => one.Order(other) == 0;

    protected override bool IsWhole(AttributeRecord record) => record.Table is not null;

    protected override (AttributeRecord Record, bool Stored)? EntryIn(Heartbeat packet) =>
        packet.Attributes is { } entry ? (entry.Record, entry.Stored) : null;
}
