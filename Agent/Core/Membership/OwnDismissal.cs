using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Membership;

/// <summary>
/// What the portal and former peers have said about this node's membership. See "Dismissal" in docs/dev/protocol.md for why none of it
/// stops a node that the cluster relies on.
/// </summary>
internal sealed class OwnDismissal
{
    private readonly StepContext _step;
    private readonly ClusterConfig _cluster;
    private readonly LocalNode _self;
    private readonly PeerTable _peers;
    private readonly uint _boot;
    private Dismissal? _record;

    /// <summary>The portal has known this agent as a member since it started.</summary>
    private bool _wasAccepted;

    public OwnDismissal(StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, NodeStart start)
    {
        (_step, _cluster, _self, _peers, _boot) = (step, cluster, self, peers, start.Boot);
        _wasAccepted = start.Handover is not null;
        Removed = start.Removed;
        Set(Stored = start.Persisted?.Dismissal);
    }

    /// <summary>Their numbers may be from another history, so their notices remove nobody.</summary>
    public IReadOnlyList<string> Removed { get; set; }

    /// <summary>As last written, or being written.</summary>
    public Dismissal? Stored { get; private set; }

    /// <summary>A node that runs groups and does not count this one, and until when that is assumed to last.</summary>
    public (string Node, Instant Until) Rival { get; private set; } = ("", Instant.Past);

    /// <param name="serves">This node runs a group.</param>
    public void Take(ExclusionNotice notice, bool serves)
    {
        if (notice.To != _cluster.Name(_cluster.Self) || notice.Incarnation != _self.Incarnation
            || _peers.Sent.At(notice.Sequence) + _cluster.Deadtime <= _step.Now)
            return;
        if (notice.Serves)
            Rival = (notice.By, _step.Now + (_cluster.Deadtime * 2));
        if (!notice.KeyRetired && notice.Revision > _cluster.Revision && !Removed.Contains(notice.By, StringComparer.Ordinal))
            Raise(new Dismissal(DismissalReason.Removed, notice.By, notice.Revision));
        else if (notice.KeyRetired && (notice.Serves || !serves) && !IsUp(notice.By))
            Raise(new Dismissal(DismissalReason.KeyRetired, notice.By, 0));
    }

    /// <summary>A revoked node that the topology still names is a member. If it is in service, it stays so until its next boot.</summary>
    public void Take(PortalRevoked revoked, bool serves)
    {
        var spared = !_self.Dismissed && (_wasAccepted || serves);
        Raise(revoked.RemovedIn > _cluster.Revision
            ? new Dismissal(DismissalReason.Removed, By: null, revoked.RemovedIn)
            : new Dismissal(DismissalReason.Revoked, By: null, 0) { SparedBoot = spared ? _boot : null });
    }

    public void PortalAccepted()
    {
        _wasAccepted = true;
        if (_record is { Reason: not DismissalReason.Removed })
            Set(record: null);
    }

    /// <summary>Ends a dismissal whose reason is gone. True when <see cref="Stored"/> has changed and must be written.</summary>
    public bool Update()
    {
        if ((_record is { Reason: DismissalReason.Removed } && _cluster.Revision >= _record.Revision)
            || (_record is { Reason: DismissalReason.KeyRetired, By: { } by } && IsUp(by)))
            Set(record: null);
        var changed = Stored != _record;
        Stored = _record;
        return changed;
    }

    public IEnumerable<string> Warnings() => _record is { } record ? [NodeWarning.Of(NodeWarning.Dismissed, Explain(record))] : [];

    private Sentence Explain(Dismissal record) => record switch
    {
        { Reason: DismissalReason.Removed, By: null } =>
            $"revision {record.Revision} no longer names this node, according to the portal. It starts nothing until it is added and "
            + $"enrolled again",
        { Reason: DismissalReason.Removed } =>
            $"revision {record.Revision} no longer names this node, according to {record.By}. It starts nothing until it is added and "
            + $"enrolled again",
        { Reason: DismissalReason.KeyRetired } =>
            $"{record.By} has retired this node's heartbeat key. It starts nothing until it gets the new key from the portal",
        _ when _self.Dismissed => $"the portal has revoked this agent. It starts nothing until it is enrolled again",
        _ => $"the portal has revoked this agent. After its next boot it starts nothing until it is enrolled again",
    };

    private bool IsUp(string node) => _cluster.Roster.IndexOf(node) is >= 0 and var other && _peers.Up.Contains(other);

    private void Raise(Dismissal record)
    {
        if (_record is null || record.Reason > _record.Reason || (!_self.Dismissed && record.Reason != _record.Reason))
            Set(record);
    }

    private void Set(Dismissal? record)
    {
        _record = record;
        var dismissed = record is not null && record.SparedBoot != _boot;
        _step.Changed |= dismissed != _self.Dismissed;
        _self.Dismissed = dismissed;
    }
}
