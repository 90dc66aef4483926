using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>This node's part in keeping the cluster's attributes. docs/dev/protocol.md argues why a read is never out of date.</summary>
internal sealed class Attributes(
    StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, ViewAgreement views, LeaseGrants grants,
    Latecomers latecomers, UnseenCopies unseen, PrimaryRoles roles, AttributeRegister register, AttributeWriter writer)
{
    private readonly AttributeRequests _requests = new(step);
    private AttributeStatus _status = new(AttributeAccess.NoQuorum, register.Table, []);
    private ClusterTopology? _withoutClones;
    private bool _isUsed = register.Record.Term > 0;
    private Instant _obstacleCountsAt = Instant.Never;

    /// <summary>For heartbeats.</summary>
    public AttributeEntry? Entry { get; private set; }

    public AttributeRecord? ToStore => register.Record.Term > 0 ? register.Record : null;

    /// <summary>Null in a cluster that has no use for attributes.</summary>
    public IQuorumRegister? InUse => _isUsed ? register : null;

    public Instant NextDeadline { get; private set; } = Instant.Never;

    public void Take(AttributeRequest request)
    {
        _isUsed = true;
        _requests.Add(request);
    }

    public void Persisted(StatePersisted state) => register.OnDisk = state.Attributes ?? register.OnDisk;

    /// <summary>True when <see cref="ToStore"/> has changed and must be written.</summary>
    /// <param name="hasLease">From a quorum's grants.</param>
    public bool Advance(bool hasLease)
    {
        _isUsed = _isUsed || IsNeeded();
        if (!_isUsed)
            return false;
        var (before, settledAt) = (register.Record, SettledAt());
        register.AdoptLatest();
        var isInView = hasLease && register.CanWrite;
        var isCommitted = isInView && register.IsCommitted && settledAt <= step.Now && ArePeersSettled();
        // The coordinator writes again only after a commit, and this node has not reported the new record yet.
        var wasCommitted = isInView && register.IsOfThisView && before.Term == register.Record.Term && before != register.Record;
        var committed = isCommitted ? register.Table : wasCommitted ? before.Table : null;
        if (committed is not null)
            _requests.Committed(committed.Members.FirstOrDefault(member => member.Incarnation == self.Incarnation));
        if (committed is not null)
            unseen.Update(committed);
        Report(Access(hasLease, committed is not null), committed ?? _status.Table);
        // A view's first table needs no lease, because a change of the voters waits for it also under freeze.
        // If all voters have lost their disks, a node without a vote may bring the table within initdead.
        var mayWrite = views.Coordinates && register.CanWrite && (settledAt <= step.Now || !register.IsEmpty);
        // That table would drop the attributes of a latecomer, and tell the clones that its copy is lost.
        var writesAt = mayWrite && latecomers.Awaited.IsEmpty
            ? writer.Advance(register, isCommitted, _requests.NextWrite)
            : Instant.Never;
        var record = IsAnyPeerBehind() ? register.Record : register.Record with { Table = null };
        Entry = new(record, register.Vouches, settledAt <= step.Now, _requests.NextWrite) { KnowsCommitDefault = true };
        NextDeadline = ((Instant[])[writesAt, settledAt, _obstacleCountsAt, _requests.NextDeadline, unseen.NextDeadline])
            .Where(at => at > step.Now).Aggregate(Instant.Never, Instant.Min);
        return before != register.Record;
    }

    /// <summary>Every voter takes part as soon as one node does, because a staged rollout reaches them one by one.</summary>
    private bool IsNeeded()
    {
        foreach (var other in peers.Up)
        {
            if (peers[other].Last!.Attributes is not null)
                return true;
        }

        (var known, _withoutClones) = (_withoutClones, cluster.Topology);
        return !ReferenceEquals(known, cluster.Topology)
            && cluster.Topology.Groups.Any(group => group.Resources.Any(resource => resource is OcfResource { Coordinated: true }));
    }

    /// <summary>An obstacle counts after a deadtime: a new view, or a first use, looks like one for a moment.</summary>
    private AttributeAccess Access(bool hasLease, bool hasCommitted)
    {
        var isBlocked = hasLease && views.Installed && (register.HasMemberWithoutEntry || !register.HasReadLatest);
        _obstacleCountsAt = isBlocked ? Instant.Min(_obstacleCountsAt, step.Now + cluster.Deadtime) : Instant.Never;
        if (!hasLease)
            return AttributeAccess.NoQuorum;
        if (_obstacleCountsAt <= step.Now)
            return register.HasMemberWithoutEntry ? AttributeAccess.MemberWithoutEntry : AttributeAccess.Unconfirmed;
        return hasCommitted || _status.Access == AttributeAccess.Current ? AttributeAccess.Current : AttributeAccess.Joining;
    }

    private void Report(AttributeAccess access, AttributeTable table)
    {
        _requests.Expire(all: access is not (AttributeAccess.Current or AttributeAccess.Joining));
        var isNews = !ReferenceEquals(table, _status.Table) || !ReferenceEquals(unseen.Names, _status.UnseenCopies);
        var troubles = roles.Troubles();
        var areAllUpgraded = AreAllUpgraded(table);
        var hasChanged = access != _status.Access || areAllUpgraded != _status.AreAllUpgraded || !troubles.SequenceEqual(_status.Troubles);
        var isInService = !self.Standby && cluster.Declared(cluster.Self) is { Standby: false, Maintenance: false };
        hasChanged |= isInService != _status.IsInService;
        if (Entry is not null && !hasChanged && !isNews && !_requests.HasAnswers)
            return;
        _status = new(access, table, _requests.TakeAnswers())
        {
            UnseenCopies = unseen.Names,
            Troubles = troubles,
            AreAllUpgraded = areAllUpgraded,
            Era = register.Era,
            IsInService = isInService,
        };
        step.Effects.Add(_status);
    }

    /// <summary>A node that has neither been heard nor left an attribute has yet to join, so a new cluster does not wait for it.</summary>
    private bool AreAllUpgraded(AttributeTable table)
    {
        foreach (var other in cluster.Nodes.Without(cluster.Self))
        {
            var name = cluster.Name(other);
            var isUpgraded = peers[other].Last is { } last
                ? last.Attributes is { KnowsCommitDefault: true }
                : !table.Values.Any(value => value.Key.Node == name && value.Key.IsInternal);
            if (!isUpgraded)
                return false;
        }

        return true;
    }

    /// <summary>Until then a node outside the view may hold a lease, and answer reads from its own table.</summary>
    private Instant SettledAt()
    {
        var latest = Instant.Past;
        foreach (var other in cluster.Known.Without(cluster.Self) - views.Accepted.Members)
            latest = Instant.Max(latest, grants.GrantedUntil(other));
        return latest;
    }

    private bool ArePeersSettled()
    {
        foreach (var member in views.Accepted.Members.Without(cluster.Self))
        {
            if (peers[member].Last!.Attributes is not { Settled: true })
                return false;
        }

        return true;
    }

    private bool IsAnyPeerBehind()
    {
        foreach (var other in peers.Up)
        {
            if (peers[other].Last!.Attributes?.Record.Order(register.Record) < 0)
                return true;
        }

        return false;
    }
}
