using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Quorum;

/// <summary>
/// A grant that waits for the next keepalive may reach an owner that has hung meanwhile. Its lease then ends one keepalive before the
/// takeover. So a node that owns no group answers an owner's heartbeat at once. Owners do not answer, so no answer causes another.
/// </summary>
internal sealed class PromptGrants(StepContext step, ClusterConfig cluster, PeerTable peers, Electorate quorum, LeaseGrants grants)
{
    /// <summary>Enough for two owners, whose heartbeats may both fall on the edges of one window.</summary>
    private const int MostPerKeepalive = 4;

    private NodeSet _owners;
    private Instant _windowEnds = Instant.Past;
    private int _answers;

    /// <summary>Any heartbeat is the answer.</summary>
    public bool OwesAnswer { get; set; }

    /// <param name="own">This node's reports.</param>
    public void FindOwners(ImmutableArray<GroupEntry> own)
    {
        _owners = NodeSet.None;
        if (!quorum.Exclusive || !cluster.HeartbeatsAreCheap || Owns(own))
            return;
        foreach (var other in peers.Up & grants.Grantees)
            _owners = Owns(peers[other].Last!.Groups) ? _owners.With(other) : _owners;
    }

    public void Received(int sender)
    {
        if (!_owners.Contains(sender))
            return;
        if (step.Now >= _windowEnds)
            (_windowEnds, _answers) = (step.Now + cluster.Keepalive, 0);
        OwesAnswer |= ++_answers <= MostPerKeepalive;
    }

    private bool Owns(ImmutableArray<GroupEntry> reports)
    {
        foreach (var report in reports)
        {
            if (report.State == GroupState.Started && cluster.Group(report.Group) is { OnEveryMember: false })
                return true;
        }

        return false;
    }
}
