using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Which nodes the heartbeat has lost, and which real servers are behind them. For one thread.</summary>
public sealed class LostNodes
{
    /// <summary>Bounds the burst of checks that a mere guess may cause.</summary>
    private const int MostGuesses = 256;

    private IReadOnlyList<PeerReport> _peers = [];
    private Instant _heardAt;
    private Instant? _startingUntil;
    private List<PeerReport> _lost = [];

    /// <summary>Silence for deadtime is enough: the membership waits longer for a node whose VIPs may outlive its lease.</summary>
    /// <returns>Whether the lost nodes have changed.</returns>
    public bool Hear(IReadOnlyList<PeerReport> peers, TimeSpan deadtime, Instant now)
    {
        (_peers, _heardAt) = (peers, now);
        // An agent that has just started has heard nobody yet, and is at its slowest: short timeouts would raise false alarms.
        _startingUntil ??= now + deadtime;
        return now >= _startingUntil && Anticipate(deadtime, now);
    }

    /// <summary>
    /// A takeover can come up to 100 ms before the report that explains it. Until the next report, peers whose deadtime may have run out
    /// since the last one count as lost.
    /// </summary>
    /// <returns>Whether the lost nodes have changed.</returns>
    public bool Anticipate(TimeSpan deadtime, Instant now)
    {
        _startingUntil = Instant.Past;
        return Lose(peer => !peer.Up || peer.LastHeardMs + (now - _heardAt).TotalMilliseconds >= deadtime.TotalMilliseconds);
    }

    /// <summary>
    /// The real servers that have a lost node's address or name. A lost node without any may serve on a network that carries no
    /// heartbeats: then the servers that belong to no known node are a guess.
    /// </summary>
    public Dictionary<(string Service, string Server), NodeLoss> Servers(ClusterTopology topology, DeclaredServices services)
    {
        var result = new Dictionary<(string Service, string Server), NodeLoss>();
        if (_lost.Count == 0)
            return result;
        var nodes = new ServerNodes(topology);
        var servers = services.All
            .SelectMany(s =>
            s.Service.RealServers.Select(r => (Key: (s.Service.Name, IpvsCompiler.ServerName(s.Service, r)), Node: nodes.Of(r))))
            .ToLookup(s => s.Node, s => s.Key, StringComparer.Ordinal);
        foreach (var peer in _lost)
        {
            foreach (var key in servers[peer.Node])
                result[key] = new NodeLoss(peer.Node, Certain: true);
        }

        var unplaced = string.Join(", ", _lost.Where(p => p.LastHeardMs is not null && !servers.Contains(p.Node)).Select(p => p.Node));
        foreach (var key in servers[null].Take(unplaced.Length > 0 ? MostGuesses : 0))
            result[key] = new NodeLoss(unplaced, Certain: false);
        return result;
    }

    private bool Lose(Func<PeerReport, bool> isLost)
    {
        var before = _lost;
        _lost = [.. _peers.Where(isLost)];
        return !_lost.Select(p => p.Node).SequenceEqual(before.Select(p => p.Node), StringComparer.Ordinal);
    }
}
