using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>
/// Carries the attributes and replica records across changes of the voters. See "Nodes that return with another state" in
/// docs/dev/protocol.md.
/// </summary>
internal sealed class Records(
    StepContext step, ClusterConfig cluster, Electorate quorum, ViewAgreement views, Replicas replicas, Attributes attributes,
    bool areUnknown)
{
    private Instant _unreadSince = Instant.Never;

    /// <inheritdoc cref="StatePersisted.RecordsUnknown"/>
    public bool AreUnknown { get; private set; } = areUnknown;

    private IEnumerable<IQuorumRegister> InUse => attributes.InUse is { } register ? replicas.InUse.Append(register) : replicas.InUse;

    private NodeSet AbsentVoters => quorum.Voters - views.Accepted.Members;

    public bool Has(string register) => InUse.Any(used => used.Name == register);

    /// <summary>Where one vote is enough, the survivor must be able to replace its peer, and each record is on both anyway.</summary>
    public RecordState ForChangeOfVoters()
    {
        var state = quorum.IsChanging && quorum.Exclusive
            ? InUse.Select(StateOf).DefaultIfEmpty(RecordState.Committed).Min()
            : RecordState.Committed;
        _unreadSince = state == RecordState.Unread && views.Installed ? Instant.Min(_unreadSince, step.Now) : Instant.Never;
        return state;
    }

    /// <summary>True when <see cref="AreUnknown"/> has changed and must be written.</summary>
    public bool Advance()
    {
        // Until the first proposal, the rule is only that of this node's revision, and a peer may know the real one.
        if (quorum.State is { Since: 0, Pending: null })
            return false;
        if (views.Accepted.Id.Term < quorum.LeastRecordTerm && (attributes.InUse is not null || replicas.InUse.Count > 0))
            views.RequireTerm(quorum.LeastRecordTerm);
        if (!AreUnknown || !views.Installed)
            return false;
        AreUnknown = quorum.State.Agreed.Nodes.Contains(cluster.Self)
            && !(AbsentVoters.IsEmpty && InUse.All(register => register.IsEmpty || register.IsRemembered));
        return !AreUnknown && quorum.State.Since > 0; // the first agreement is about to be written anyway
    }

    /// <summary>After a deadtime, because a new view may look unread for a moment. The coordinator speaks for all where it can.</summary>
    public IEnumerable<string> Warnings(Instant now) =>
        _unreadSince <= now - cluster.Deadtime && (views.Coordinates || InUse.All(register => register.IsEmpty || register.HasReadLatest))
            ? [NodeWarning.Of(NodeWarning.RecordsUnconfirmed, $"{cluster.Names(AbsentVoters)}")]
            : [];

    private RecordState StateOf(IQuorumRegister register) => register switch
    {
        _ when !views.Installed => RecordState.Unread,
        { HasMemberWithoutEntry: true } => RecordState.Committed, // such a member lets nothing be committed
        { IsEmpty: true, HasReadLatest: false } when MayHaveForgotten() => RecordState.Unread,
        { IsEmpty: true } or { IsCommitted: true } => RecordState.Committed,
        { HasReadLatest: true } => RecordState.Read,
        _ => RecordState.Unread,
    };

    /// <summary>An absent voter may have a record. The other members prove nothing: they may have lost their disks too.</summary>
    private bool MayHaveForgotten() => AreUnknown && quorum.State.Agreed.Votes(AbsentVoters) > 0;
}
