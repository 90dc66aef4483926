using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core;

/// <summary>
/// Leaving a view. A peer that still receives this node's heartbeats grants until it accepts a view without it, so a takeover would take
/// two deadtimes. This node therefore stops, and releases its lease. See "Releasing a lease" in docs/protocol.md.
/// </summary>
public sealed partial class ClusterNode
{
    /// <summary>The heartbeats say that no grant given so far will be used.</summary>
    private bool _released;

    /// <summary>The others have gone on without this node, which stops its groups and starts none.</summary>
    private bool _evicted;

    /// <summary>The latest end of a lease that was released early. The kernel may still have it as its deadline.</summary>
    private Instant _releasedLeaseEnd = Instant.Past;

    /// <summary>When the kernel has ended everything that rests on the lease, even if no stop has returned.</summary>
    private Instant LeaseEnforcedAt => Instant.Max(LeaseEnd, _releasedLeaseEnd) + _addressesLinger + LeaseMath.Margin;

    private Instant ReleaseDeadline => !_hadLease && _groups.Running > 0 && LeaseEnforcedAt > _node.Now ? LeaseEnforcedAt : Instant.Never;

    private void LeaveWhenExcluded()
    {
        var elsewhere = InLaterViews();
        var excluded = _node.Quorum.Exclusive && !elsewhere.IsEmpty && !_node.Quorum.Quorate(_node.Up.With(_node.Self) - elsewhere);
        // A machine whose clock stood still may believe in a lease that is long over: a quorum in later views knows better.
        var outvoted = !elsewhere.IsEmpty && _node.Quorum.Quorate(elsewhere);
        _evicted = !_node.Quorum.RunsWithoutQuorum && (outvoted || (_hadLease && excluded && AcceptReleases(elsewhere)));
        if (_evicted)
            _groups.StopAll("view-without-me");

        var stranded = _node.Quorum.Exclusive && LeaseEnd <= _node.Now && !_views.Installed && !_node.Quorum.Quorate(_connectivity.Agreed);
        var releases = (excluded || stranded) && (_groups.Running == 0 || LeaseEnforcedAt <= _node.Now);
        if (releases == _released)
            return;
        (_released, _node.Changed) = (releases, true);
        if (releases)
            ReleaseLease();
    }

    private void ReleaseLease()
    {
        _node.Sent.Release();
        foreach (var other in _node.Known.Without(_node.Self))
            _node.Peer(other).ForgetGrants();
        _releasedLeaseEnd = Instant.Max(_releasedLeaseEnd, LeaseEnd);
        LeaseEnd = Instant.Min(LeaseEnd, _node.Now);
        if (_hadLease)
            LoseLease("view-without-me");
    }

    /// <summary>The peers that have accepted a later view without this node.</summary>
    private NodeSet InLaterViews()
    {
        var elsewhere = NodeSet.None;
        if (_views.Accepted.Id.IsNone)
            return elsewhere; // taken over from another process a moment ago: the others agree on a view with this incarnation first
        foreach (var other in _node.Up)
        {
            var last = _node.Peer(other).Last!;
            // Where one vote is enough, a node that merely came up alone is no reason to stop.
            if (last.Accepted.Id.Term > _views.Accepted.Id.Term && !last.Accepted.Members.Contains(_node.Self)
                && (_node.Quorum.Exclusive || _groups.AnyRuns(last.Groups)))
                elsewhere = elsewhere.With(other);
        }

        return elsewhere;
    }

    /// <summary>An older agent waits for its grant to expire in any case, so an early stop would only lengthen the outage.</summary>
    private bool AcceptReleases(NodeSet peers)
    {
        foreach (var other in peers)
        {
            if (_node.Peer(other).Last is { AcceptsRelease: false } last && HasGrantToMe(last))
                return false;
        }

        return true;
    }

    private bool HasGrantToMe(Heartbeat packet)
    {
        foreach (var promise in packet.OpenGrants)
        {
            if (promise.Node == _node.Self)
                return true;
        }

        return false;
    }
}
