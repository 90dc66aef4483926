using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Which directors' connection sync arrives here. The kernel's daemons are silent without traffic and count nothing, so the agents greet
/// each other in the same multicast group. Safe from any thread.
/// </summary>
internal sealed class SyncPeers
{
    /// <summary>Ten greetings.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private Dictionary<string, Instant> _silentSince = new(StringComparer.Ordinal);
    private Instant? _listensSince;

    /// <summary>The set of channels has changed.</summary>
    /// <param name="since">Null: there is none.</param>
    public void Listen(Instant? since)
    {
        lock (_lock)
            _listensSince = since;
    }

    /// <param name="nodes">The directors whose heartbeats arrive. The silence of any other is no fault of the sync.</param>
    public void Expect(IEnumerable<string> nodes, Instant now)
    {
        lock (_lock)
            _silentSince = nodes.ToDictionary(node => node, node => _silentSince.GetValueOrDefault(node, now), StringComparer.Ordinal);
    }

    public void Heard(string node, Instant now)
    {
        lock (_lock)
        {
            if (_silentSince.ContainsKey(node))
                _silentSince[node] = now;
        }
    }

    /// <summary>Null: this node has not listened and greeted for long enough.</summary>
    public IReadOnlyList<string>? Unheard(Instant now)
    {
        lock (_lock)
        {
            return _listensSince is not { } since || now < since + Silence ? null
                : [.. _silentSince.Where(peer => peer.Value + Silence <= now).Select(peer => peer.Key).Order(StringComparer.Ordinal)];
        }
    }
}
