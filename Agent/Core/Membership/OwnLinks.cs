using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Membership;

/// <summary>
/// Whether this node's own links explain its peers' silence. The carrier of a heartbeat link alone does not: a cross-over cable loses
/// it when the peer loses power, and gets it back while the peer boots.
/// </summary>
internal sealed class OwnLinks(StepContext step, ClusterConfig cluster, PeerTable peers)
{
    private readonly Dictionary<string, Instant> _lostAt = new(StringComparer.Ordinal);
    private IReadOnlyList<HostLink> _links = [];

    /// <summary>When a link or the quorum's ping group last came back.</summary>
    public Instant ReturnedAt { get; private set; } = Instant.Past;

    /// <summary>The node has lost its links to both its peers and its clients.</summary>
    public bool CutOff
    {
        get
        {
            if (_lostAt.Count == 0 || _links.Any(link => link.Carrier && (link.Heartbeats || link.Clients)))
                return false;
            if (_links.Any(link => link is { Heartbeats: true, Clients: true }))
                return true;
            // Without a VIP, clients may use any link. Without a heartbeat so far, a VIP's link may be one that only the owner has up.
            var clientsKnown = LastHeard != Instant.Past && _links.Any(link => link.Clients);
            var links = _links.Where(link => link.Clients || !clientsKnown).ToList();
            return !links.Exists(link => link.Carrier) && links.Exists(link => WasLostWithPeers(link.Name));
        }
    }

    /// <summary>When a peer last proved that heartbeats pass both ways.</summary>
    public Instant LastHeard
    {
        get
        {
            var last = Instant.Past;
            foreach (var other in cluster.Nodes.Without(cluster.Self))
                last = Instant.Max(last, peers[other].EchoedSentAt);
            return last;
        }
    }

    /// <param name="listens">An earlier return still delays starts.</param>
    /// <param name="startsGroup">A group is starting here, and may itself bring up a link that is down on a standby.</param>
    public void Take(LinksChanged changed, bool listens, bool startsGroup)
    {
        var anyCounts = listens || CutOff;
        foreach (var link in changed.Links.Where(link => link.Carrier && _lostAt.ContainsKey(link.Name)))
        {
            if (anyCounts || (link.Clients && (!startsGroup || WasLostWithPeers(link.Name))))
                ReturnedAt = step.Now;
        }

        _links = changed.Links;
        var dark = _links.Where(link => !link.Carrier).Select(link => link.Name).ToList();
        foreach (var name in _lostAt.Keys.Except(dark, StringComparer.Ordinal).ToList())
            _lostAt.Remove(name);
        foreach (var name in dark)
            _lostAt.TryAdd(name, step.Now);
    }

    public void PingReturned() => ReturnedAt = step.Now;

    /// <summary>A link that was down while heartbeats still passed says nothing about their end.</summary>
    private bool WasLostWithPeers(string link) => _lostAt[link] + cluster.Deadtime >= LastHeard;
}
