using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core;

/// <summary>What this node stores, and how far it trusts what it finds at its start.</summary>
public sealed partial class ClusterNode
{
    private readonly Guid _clusterId;

    /// <summary>Another cluster's voters, terms and records could outrank this one's.</summary>
    private static NodeStart WithoutForeignState(NodeStart start) =>
        start.Persisted?.Cluster is { } writtenIn && writtenIn != start.Cluster ? start with { Persisted = null } : start;

    private void Persist(bool wanted)
    {
        var ceiling = _views.CeilingWanted();
        var longest = _grants.LongestWanted();
        var names = _grants.NamesWanted();
        var waited = _grants.HasWaited(_views.Accepted);
        if (_quorum.ToWrite() is null && ceiling == 0 && longest == TimeSpan.Zero && !names && !waited && !wanted)
            return;
        _step.Effects.Add(new PersistState(new StatePersisted(_views.CeilingRequested, _grants.Longest)
        {
            Cluster = _clusterId,
            Grantees = _grants.Names,
            Votes = _quorum.Record,
            GrantsUnknown = _grants.GrantsUnknown,
            AbsentNodes = _absent.Records,
            Watchdogs = _watchdogs.Records,
            Replicas = _replicas.ToStore,
            Attributes = _attributes.ToStore,
            RecordsUnknown = _records.AreUnknown,
            PeerRecords = _peerRecords.Flush(_records.Has),
            Proven = _groups.Proven.Stored,
            Yields = Yields,
            Removed = _removed.Stored,
            Nodes = _removed.Nodes,
            Dismissal = _dismissal.Stored,
        }));
    }

    private void Persisted(StatePersisted persisted)
    {
        _views.Persisted(persisted.TermCeiling);
        _grants.Persisted(persisted);
        _absent.Persisted(persisted);
        _watchdogs.Persisted(persisted);
        _replicas.Persisted(persisted);
        _attributes.Persisted(persisted);
        if (_quorum.Persisted(persisted.Votes))
            _connectivity.Invalidate();
    }

    /// <summary>
    /// How long after its start this node assumes that every peer holds a grant from it. That is at least initdead without stored state,
    /// and where one vote is enough: no quorum then keeps a booting node, whose network may come up late, from taking over.
    /// </summary>
    private TimeSpan Quarantine(NodeStart start, QuorumRule rule)
    {
        var initdead = TimeSpan.FromMilliseconds(start.Topology.Timing.InitdeadMs);
        var longest = start.Persisted?.LongestGrant
            ?? LeaseMath.Grant(TimeSpan.FromMilliseconds(start.Topology.Timing.DeadtimeMs) + GrantMargin);
        return initdead > longest && (!KnowsGrants(start) || OneVoteIsEnough(start, rule)) ? initdead : longest;
    }

    /// <summary>By the revision's rule, or by a stored rule that still counts.</summary>
    private static bool OneVoteIsEnough(NodeStart start, QuorumRule declared) =>
        !declared.Exclusive || (start.Persisted?.Votes is { } votes
            && (votes.Agreed.Traits | (votes.Pending?.Traits ?? QuorumTraits.None)).HasFlag(QuorumTraits.AnyVote));

    private static bool KnowsGrants(NodeStart start) => start.Persisted is { GrantsUnknown: false };
}
