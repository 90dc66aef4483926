using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests;

/// <summary>Gives a portal the reports of a snapshot five times a second, as its agents would.</summary>
public sealed class PlayedStatus : IAsyncDisposable
{
    private readonly Lock _playing = new();
    private readonly LiveCluster _cluster;
    private readonly Timer _timer;
    private ClusterStatus _status;
    private long _sequence;

    public PlayedStatus(PortalFixture portal, ClusterStatus status)
    {
        (_cluster, _status) = (portal.Live.Find(status.Topology.Name)!, status);
        Show(status);
        _timer = new(_ => Show(null), state: null, 200, 200);
    }

    /// <param name="status">Null: the same again.</param>
    public void Show(ClusterStatus? status)
    {
        lock (_playing)
        {
            var (now, hash) = (DateTimeOffset.UtcNow, _cluster.Head.Revision.Hash);
            _status = status ?? _status;
            _cluster.Enrolled(_status.Nodes.Select(node => node.Name).ToHashSet(StringComparer.Ordinal));
            foreach (var node in _status.Nodes)
            {
                _cluster.Connected(node.Name, () => node.Connected);
                if (node.Connected)
                    _cluster.Reported(node.Report! with { Sequence = ++_sequence, At = now, RevisionHash = hash }, now);
            }
        }
    }

    public ValueTask DisposeAsync() => _timer.DisposeAsync();
}
