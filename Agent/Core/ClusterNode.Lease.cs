using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core;

/// <summary>The right to run: renewed by what others echo, given up by this node alone when it is over.</summary>
public sealed partial class ClusterNode
{
    /// <summary>With the no-quorum policies freeze and ignore what runs goes on: nobody takes over without fencing this node.</summary>
    private bool RenewsItself => _node.Quorum.RunsWithoutQuorum && _groups.Running > 0;

    /// <summary>A node that renews its own lease does so before the end, because the VIP filter cannot renew one that is over.</summary>
    private Instant LeaseDue => RenewsItself ? LeaseEnd - _node.HalfKeepalive : LeaseEnd;

    private void EndLeaseWhenDue()
    {
        if (_hadLease && LeaseDue <= _node.Now)
            EndLease();
        else if (!_hadLease && _node.Now >= _mayRunLeaselessUntil && !_node.Quorum.RunsWithoutQuorum && _groups.StopAll("lease-lost"))
            _mayRunLeaselessUntil = Instant.Never;
        else
            return;
        SettleNow();
    }

    private void EndLease()
    {
        if (!RenewsItself)
        {
            LoseLease("lease-lost");
            return;
        }

        LeaseEnd = _node.Now + _node.Deadtime;
        _node.Effects.Add(new RenewLease(LeaseEnd));
    }

    private void LoseLease(string reason)
    {
        if (_hadLease)
        {
            _node.Emit(EventKind.LeaseLost, EventSeverity.Error, ("groups", string.Join(", ", _groups.All.Where(g => !g.Idle).Select(g => g.Name))), ("reason", reason));
            _node.Changed = true;
        }

        _hadLease = false;
        _groups.StopAll(reason);
    }

    private void RenewLease()
    {
        var end = _support.LeaseEnd(!_views.Accepted.Id.IsNone);
        var advanced = end > LeaseEnd;
        LeaseEnd = Instant.Max(LeaseEnd, end);
        if (LeaseEnd <= _node.Now)
            return;
        if (!_hadLease)
        {
            _hadLease = true;
            SettleNow();
            _node.Emit(EventKind.LeaseGained, EventSeverity.Info);
        }

        if (advanced && _groups.Running > 0)
            _node.Effects.Add(new RenewLease(LeaseEnd));
    }
}
