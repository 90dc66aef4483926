using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core;

/// <summary>Nodes that have left the cluster without knowing it: this one tells them, or is told.</summary>
public sealed partial class ClusterNode
{
    /// <summary>It was removed or revoked, so it runs nothing.</summary>
    public bool Dismissed => _self.Dismissed;

    /// <summary>A removed node votes until a view has agreed on the new voters. The driver keeps the paths to it for that long.</summary>
    public bool IsVoter(string node) => Roster.IndexOf(node) is >= 0 and var index && _quorum.Voters.Contains(index);

    /// <summary>False: the driver also passes this heartbeat to <see cref="Answer"/>.</summary>
    public bool Counts(Heartbeat packet)
    {
        return _formerNodes.Counts(packet.Sender, packet.Incarnation, packet.Revision);
    }

    /// <summary>
    /// For an authentic heartbeat from outside the topology, or under a retired key. The driver sends the notice back the way it came,
    /// with the same key. Only a member with a lease answers, because nobody else could take the sender's place.
    /// </summary>
    public ExclusionNotice? Answer(HeartbeatHead head, bool keyRetired, int path, Instant now)
    {
        if (!_hadLease || LeaseEnd <= now || _self.Dismissed || _cluster.Declared(_cluster.Self) is null)
            return null;
        var serves = _groups.Table.Running > 0;
        foreach (var other in _peers.Up)
            serves |= StakeOf(other) > 0;
        return _formerNodes.Answer(head, keyRetired, path, serves, RevisionHash, now);
    }

    /// <summary>A node that was admitted just now may have started groups on its own vote while its heartbeats did not count.</summary>
    private void AwaitAdmitted()
    {
        foreach (var other in _cluster.Nodes - _peers.Up)
        {
            if (_formerNodes.IsCalling(_cluster.Name(other), _step.Now))
                _grants.Inherit(other, Instant.Max(_grants.GrantedUntil(other), _step.Now + _cluster.Deadtime));
        }
    }

    private void FollowDismissal()
    {
        if (_dismissal.Update())
            Persist(wanted: true);
        if (_self.Dismissed)
            _groups.Control.StopAll(StopReason.Dismissed);
    }
}
