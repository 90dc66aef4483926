using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// Decides from the probes through one interface whether its switch port drops frames, and what follows from that. See "Dead switch
/// ports" in docs/dev/protocol.md. Used by one thread at a time.
/// </summary>
public sealed class SwitchPort
{
    /// <summary>Between two probes, while heartbeats are missing.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>The other nodes have this long to report that their ports are dead too.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>An owner's mark has to last until the halves of a split pair have agreed on one owner.</summary>
    private static readonly TimeSpan Merging = TimeSpan.FromSeconds(5);

    /// <summary>After a silence, a lone node waits for its peer as long as the silence has lasted, and at most this long.</summary>
    private static readonly TimeSpan LongestListening = TimeSpan.FromSeconds(2);

    private Instant _silentSince = Instant.Never;
    private ulong? _framesBeforeSilence;
    private bool _isDeaf;
    private bool _isReported;
    private Instant _quietUntil = Instant.Past;
    private Instant _marksUntil = Instant.Past;

    /// <value>Its last probe got no answer.</value>
    public bool IsSilent => _silentSince != Instant.Never;

    /// <summary>Its VIPs must not be announced, because frames may still leave, and would draw the peer's clients to a deaf node.</summary>
    public bool IsQuiet(Instant now) => now < _quietUntil;

    /// <param name="miss">Null: a neighbour has answered, or none was asked.</param>
    /// <returns>News for the groups: whether the port is dead. A death is repeated, because a group may have started here since.</returns>
    public bool? Note(MissedProbe? miss, PeerReach reach, Instant now)
    {
        if (miss is { } missed)
            ContinueSilence(missed, reach, now);
        else
            EndSilence(now);
        var wasReported = _isReported;
        _isReported = reach == PeerReach.Partial && _silentSince <= now - Patience;
        return _isReported || wasReported ? _isReported : null;
    }

    /// <summary>Null: nothing speaks against the port.</summary>
    /// <param name="wouldStartAlone">The VIP is not served here, and no peer is heard.</param>
    public ConditionState? StateFor(bool wouldStartAlone, Instant now)
    {
        if (wouldStartAlone && IsQuiet(now) && _isDeaf)
            return ConditionState.Pending;
        return IsQuiet(now) || now < _marksUntil ? ConditionState.Settling : null;
    }

    private void ContinueSilence(MissedProbe miss, PeerReach reach, Instant now)
    {
        _silentSince = Instant.Min(_silentSince, now);
        _framesBeforeSilence ??= miss.FramesBefore;
        _isDeaf = miss.FramesAfter == _framesBeforeSilence;
        _quietUntil = reach == PeerReach.Alone ? Instant.Never : Instant.Past;
        _marksUntil = now + Merging;
    }

    private void EndSilence(Instant now)
    {
        if (_quietUntil == Instant.Never)
            _quietUntil = Instant.Min(now + (now - _silentSince), now + LongestListening);
        _silentSince = Instant.Never;
        _framesBeforeSilence = null;
    }
}

/// <summary>A probe without an answer, with the interface's count of received frames around it.</summary>
public readonly record struct MissedProbe(ulong? FramesBefore, ulong FramesAfter);
