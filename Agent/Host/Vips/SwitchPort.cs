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

    /// <summary>After a silence, a lone node waits for its peer as long as the silence has lasted, and at most this long.</summary>
    private static readonly TimeSpan LongestListening = TimeSpan.FromSeconds(2);

    private Instant _silentSince = Instant.Never;
    private ulong? _framesBeforeSilence;
    private bool _isDeaf;
    private Instant _quietUntil = Instant.Past;
    private Instant _marksUntil = Instant.Past;

    public RouterLink Link => link;

    /// <value>Its last probe got no answer.</value>
    public bool IsSilent => _silentSince != Instant.Never;

    public bool IsDead => _silentSince <= LeaseClock.Now - Patience;

    /// <value>Its VIPs must not be announced, because frames may still leave, and would draw the peer's clients to a deaf node.</value>
    public bool IsQuiet => LeaseClock.Now < _quietUntil;

    /// <value>The loop has been told that it is dead.</value>
    public bool IsReported { get; set; }

    public void Probe(IVipClient client, bool isAlone)
    {
        var before = _framesBeforeSilence ?? link.Path(client)?.Received;
        if (link.NeighbourAnswers(client) || link.Path(client) is not { } after)
        {
            EndSilence();
            return;
        }

        _silentSince = Instant.Min(_silentSince, LeaseClock.Now);
        _framesBeforeSilence = before;
        _isDeaf = after.Received == before;
        _quietUntil = isAlone ? Instant.Never : Instant.Past;
        _marksUntil = LeaseClock.Now + Merging;
    }

    public void EndSilence()
    {
        var now = LeaseClock.Now;
        if (_quietUntil == Instant.Never)
            _quietUntil = Instant.Min(now + (now - _silentSince), now + LongestListening);
        _silentSince = Instant.Never;
        _framesBeforeSilence = null;
    }

    /// <summary>Null: nothing speaks against the port.</summary>
    /// <param name="wouldStartAlone">The VIP is not served here, and no peer is heard.</param>
    public ConditionState? StateFor(bool wouldStartAlone)
    {
        if (wouldStartAlone && IsQuiet && _isDeaf)
            return ConditionState.Pending;
        return IsQuiet || LeaseClock.Now < _marksUntil ? ConditionState.Settling : null;
    }
}
