using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core;

/// <summary>
/// Leaving a view. A peer that still receives this node's heartbeats grants until it accepts a view without it, so a takeover would take
/// two deadtimes. This node therefore stops, and releases its lease. See "Releasing a lease" in docs/dev/protocol.md.
/// </summary>
public sealed partial class ClusterNode
{
    /// <summary>The heartbeats declare that no grant given so far will be used.</summary>
    private bool _released;

    /// <summary>The peers are in a view without this node, which stops or holds its groups and starts none.</summary>
    private bool _evicted;

    /// <summary>The latest end of a lease that was released early. The kernel may still have it as its deadline.</summary>
    private Instant _releasedLeaseEnd = Instant.Past;

    /// <summary>When the kernel has ended everything that rests on the lease, even if no stop has returned.</summary>
    private Instant LeaseEnforcedAt => Instant.Max(LeaseEnd, _releasedLeaseEnd) + _addressesLinger + LeaseMath.Margin;

    private Instant ReleaseDeadline =>
        !_hadLease && _groups.Table.AnyNeedsLease && LeaseEnforcedAt > _step.Now ? LeaseEnforcedAt : Instant.Never;

    private void LeaveWhenExcluded()
    {
        var elsewhere = InLaterViews();
        var excluded = _quorum.Exclusive && !elsewhere.IsEmpty && !_quorum.Quorate(_peers.Up.With(_cluster.Self) - elsewhere);
        // A machine whose clock stood still may hold a lease that is long over. A quorum in later views proves that.
        var outvoted = !elsewhere.IsEmpty && _quorum.Quorate(elsewhere);
        _evicted = !_quorum.RunsWithoutQuorum && (outvoted || (_hadLease && excluded));
        if (_evicted)
        {
            Hold(StopReason.Excluded);
            _groups.Control.StopAll(StopReason.Excluded);
        }

        var stranded = _quorum.Exclusive && LeaseEnd <= _step.Now && !_views.Installed && !_quorum.Quorate(_connectivity.Agreed);
        var releases = (excluded || stranded) && (!_groups.Table.AnyNeedsLease || LeaseEnforcedAt <= _step.Now);
        if (releases == _released)
            return;
        (_released, _step.Changed) = (releases, true);
        if (releases)
            ReleaseLease();
    }

    private void ReleaseLease()
    {
        _peers.Sent.Release();
        foreach (var other in _cluster.Known.Without(_cluster.Self))
            _peers[other].ForgetGrants();
        _releasedLeaseEnd = Instant.Max(_releasedLeaseEnd, LeaseEnd);
        LeaseEnd = Instant.Min(LeaseEnd, _step.Now);
        if (_hadLease)
            LoseLease(StopReason.Excluded);
    }

    /// <summary>The peers that have accepted a later view without this node.</summary>
    private NodeSet InLaterViews()
    {
        var elsewhere = NodeSet.None;
        if (_views.Accepted.Id.IsNone)
            return elsewhere; // just after a planned restart: the peers first agree on a view with this incarnation
        foreach (var other in _peers.Up)
        {
            var last = _peers[other].Last!;
            // Where one vote is enough, a node that merely came up alone is no reason to stop.
            if (last.Accepted.Id.Term > _views.Accepted.Id.Term && !last.Accepted.Members.Contains(_cluster.Self)
                && (_quorum.Exclusive || _groups.Table.AnyRunsIn(last.Groups)))
                elsewhere = elsewhere.With(other);
        }

        return elsewhere;
    }
}
