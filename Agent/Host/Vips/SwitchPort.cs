using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>What the probes through one interface have shown of its switch port. Used by the thread of <see cref="DeadPorts"/>.</summary>
internal sealed class SwitchPort(RouterLink link)
{
    /// <summary>The other nodes have this long to report that their ports are dead too.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>An owner's mark has to last until the halves of a split pair have agreed on one owner.</summary>
    private static readonly TimeSpan Merging = TimeSpan.FromSeconds(5);

    private Instant _silentSince = Instant.Never;
    private ulong? _framesBeforeSilence;
    private Instant _holdsUntil = Instant.Past;
    private Instant _marksUntil = Instant.Past;

    public RouterLink Link => link;

    public bool IsDead => _silentSince <= LeaseClock.Now - Patience;

    /// <value>The loop has been told that it is dead.</value>
    public bool IsReported { get; set; }

    /// <param name="listening">How long a lone node waits for the owner after the port's return. Null: the node is not alone.</param>
    public void Probe(IKernel kernel, IVipClient client, TimeSpan? listening)
    {
        var before = _framesBeforeSilence ?? link.ReceivedFrames(client);
        if (before is null || link.NeighbourAnswers(kernel))
        {
            EndSilence();
            return;
        }

        _silentSince = Instant.Min(_silentSince, LeaseClock.Now);
        _framesBeforeSilence = before;
        _marksUntil = LeaseClock.Now + Merging;
        if (listening is { } time && link.ReceivedFrames(client) == before)
            _holdsUntil = LeaseClock.Now + time;
    }

    public void EndSilence()
    {
        _silentSince = Instant.Never;
        _framesBeforeSilence = null;
    }

    /// <summary>Null: nothing speaks against the port.</summary>
    /// <param name="wouldStartAlone">The VIP is not served here, and no peer is heard.</param>
    public ConditionState? StateFor(bool wouldStartAlone)
    {
        if (wouldStartAlone && LeaseClock.Now < _holdsUntil)
            return ConditionState.Pending;
        return LeaseClock.Now < _marksUntil ? ConditionState.Settling : null;
    }
}
