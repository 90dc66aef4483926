using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Peers.Relay;

/// <summary>
/// Relates this node's boot clock to those of the nodes that may hold VIPs. It does so beforehand, because a node that hands its groups
/// over is often gone a moment later.
/// </summary>
internal sealed class PeerClocks(SignalLog log, RelayClient relay, Func<ClusterTopology?> topology) : IDisposable
{
    public const string Verb = "clock";

    /// <summary>Leaves room for the portal's clock.</summary>
    private const int MostPeers = SignalLog.MostClocks - 1;

    private const int MostRetries = 2;

    /// <summary>Two clocks drift apart by at most 6 ms in this time.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(2);

    /// <summary>An agent that has just started answers slowly, so a longer round trip is repeated.</summary>
    private static readonly TimeSpan Prompt = TimeSpan.FromMilliseconds(10);

    private readonly Worker _worker = new("clocks");
    private readonly Dictionary<string, Related> _related = new(StringComparer.Ordinal);
    private volatile bool _isAsking;

    /// <summary>Takes the loop's report, and never waits.</summary>
    public void Follow(NodeReport report)
    {
        if (_isAsking)
            return;
        _isAsking = true;
        _worker.Post(() => AskDue(report.Peers));
    }

    public RelayAnswer Answer() => new(new(Ok: true)) { Clock = log.ReadingAt(LeaseClock.Now).ToString() };

    public void Dispose() => _worker.Dispose();

    private void AskDue(IReadOnlyList<PeerReport> peers)
    {
        foreach (var peer in peers.Where(one => one.Up && topology()?.MayDirect(one.Node) == true).Take(MostPeers))
        {
            var known = _related.GetValueOrDefault(peer.Node);
            var isSame = known?.Life == peer.Life;
            if (!isSame || LeaseClock.Now >= known!.DueAt)
                _related[peer.Node] = Ask(peer, isSame ? known!.Retries : 0);
        }

        _isAsking = false;
    }

    private Related Ask(PeerReport peer, int retries)
    {
        var asked = LeaseClock.Now;
        var answer = relay.Ask([peer.Node], new(Guid.Empty, Verb)).GetValueOrDefault(peer.Node);
        var answered = LeaseClock.Now;
        var reading = ClockReading.Parse(answer?.Clock);
        if (reading is not null)
            log.Relate(peer.Node, asked, reading.Value, answered);
        var isGood = reading is not null && answered - asked < Prompt;
        if (isGood || retries >= MostRetries)
            return new(peer.Life, answered + Interval, retries);
        return new(peer.Life, answered + Retry, retries + 1);
    }

    private sealed record Related(ulong Life, Instant DueAt, int Retries);
}
