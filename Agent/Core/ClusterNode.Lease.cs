using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core;

/// <summary>The lease. Grants renew it, and this node gives it up by itself when it ends.</summary>
public sealed partial class ClusterNode
{
    /// <summary>With the no-quorum policies freeze and ignore, groups keep running: nobody takes over without fencing this node.</summary>
    private bool RenewsItself => _quorum.RunsWithoutQuorum && _groups.Table.Running > 0;

    /// <summary>A node that renews its own lease does so before the end, because the VIP filter cannot renew one that is over.</summary>
    private Instant LeaseDue => RenewsItself ? LeaseEnd - _cluster.HalfKeepalive : LeaseEnd;

    /// <summary>
    /// A node votes once it has accepted a view. After a planned restart it goes on voting for its own lease, because the next view takes a
    /// deadtime if the coordinator has just died. That vote excludes nothing: no view that takes over from this node includes it.
    /// </summary>
    private bool VotesForItself => !_views.Accepted.Id.IsNone || (_continuesLease && _quorum.Exclusive);

    private void EndLeaseWhenDue()
    {
        if (_hadLease && LeaseDue <= _step.Now)
            EndLease();
        else if (!_hadLease && _step.Now >= _mayRunLeaselessUntil && !_quorum.RunsWithoutQuorum
            && _groups.Control.StopAll(StopReason.LeaseLost))
            _mayRunLeaselessUntil = Instant.Never;
        else
            return;
        EvaluateNow();
    }

    private void EndLease()
    {
        if (!RenewsItself)
        {
            LoseLease(StopReason.LeaseLost);
            return;
        }

        LeaseEnd = _step.Now + _cluster.Deadtime;
        _step.Effects.Add(new RenewLease(LeaseEnd));
    }

    private void LoseLease(StopReason reason)
    {
        if (_hadLease)
        {
            Hold(reason); // first, so that no reader of the events takes a held group for lost
            var running = string.Join(", ", _groups.Table.All.Where(g => !g.Idle && g.NeedsLease).Select(g => g.Name));
            _step.Emit(EventKind.LeaseLost, EventSeverity.Error, ("groups", running), ("reason", reason.Code()));
            _step.Changed = true;
        }

        _hadLease = false;
        _continuesLease = false;
        _groups.Control.StopAll(reason);
    }

    /// <summary>Under freeze and ignore nothing is held, because the end of a lease is then a fault of this host.</summary>
    private void Hold(StopReason reason)
    {
        if (_hadLease && !_quorum.AlwaysNeedsFencing && !_departure.Begun)
            _holds.Begin(reason, LeaseEnd, WatchdogInForce);
    }

    private void RenewLease()
    {
        var end = _grants.LeaseEnd(VotesForItself);
        if (end > _step.Now)
            _inheritedWatchdog = TimeSpan.Zero;
        var advanced = end > LeaseEnd;
        LeaseEnd = Instant.Max(LeaseEnd, end);
        if (LeaseEnd <= _step.Now)
            return;
        if (!_hadLease)
        {
            _hadLease = true;
            EvaluateNow();
            _step.Emit(EventKind.LeaseGained, EventSeverity.Info);
        }

        if (advanced && _groups.Table.Running > 0)
            _step.Effects.Add(new RenewLease(LeaseEnd));
    }
}
