using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Signals;

/// <summary>Turns one group's presence on this node into its signal <c>holds</c>, and its resources' failures into <c>works</c>.</summary>
internal sealed class WatchedGroup(SignalLog log, string name)
{
    /// <summary>A monitor reports a failure only once. If the cluster leaves the group alone, only its tests can tell more.</summary>
    private static readonly TimeSpan LongestReaction = TimeSpan.FromSeconds(5);

    /// <summary>A new process takes an inherited resource for well until its monitor begins, which happens within this time.</summary>
    private static readonly TimeSpan MonitorsBegin = TimeSpan.FromSeconds(1);

    private readonly SignalKey _holds = new(Signal.Holds, log.Node, Subjects.Group(name));
    private readonly SignalKey _works = new(Signal.Works, log.Node, Subjects.Group(name), SignalKey.Resources);

    /// <summary>The last value that was certain, and until when; null before the first sample.</summary>
    private (SignalValue Value, Instant Until)? _certain;

    /// <summary>The last moment at which a failed resource was certainly still failed; null: none has failed.</summary>
    private Instant? _failedUntil;

    /// <summary>A VIP's carrier may return by itself. Any other resource stays failed until it is restarted.</summary>
    private bool _mayHeal;

    private Instant _servesSince = Instant.Past;

    /// <summary>It ran before this process began.</summary>
    private bool _isInherited;

    /// <value>Null: the topology no longer has it.</value>
    public Group? Declared { get; set; }

    public Presence Presence { get; private set; } = Presence.Partial;

    public static bool Samples(SignalKey key) => key is { Signal: Signal.Holds } or { Signal: Signal.Works, Part: SignalKey.Resources };

    public void Fail(SignalValue value, Instant wellAt, Instant now, string detail, bool mayHeal)
    {
        if (_certain?.Value != SignalValue.Good)
            return;
        var mayBeOlderThanAgent = _isInherited && wellAt - _servesSince < MonitorsBegin;
        log.Note(_works, value, mayBeOlderThanAgent ? null : Instant.Max(wellAt, _servesSince), now, detail);
        _mayHeal = mayHeal;
        _failedUntil = now;
    }

    /// <summary>Somebody has started or migrated it here by hand, and nobody knows when.</summary>
    public void FindCopy(Instant now) => log.Witness(_holds, SignalValue.Doubtful, SignalValue.Bad, now, now);

    /// <summary>What the previous sample showed was still so when this turn began.</summary>
    public void Confirm(Instant servedUntil, Instant began)
    {
        if (Presence != Presence.Partial && _certain is { Value: var value })
            _certain = (value, value == SignalValue.Good ? servedUntil : began);
    }

    /// <param name="fault">Why the group has ceased to serve although it still runs.</param>
    public void Sample(Presence presence, bool isStopping, string? fault, Instant now)
    {
        var wasPartial = Presence == Presence.Partial;
        Presence = presence;
        FollowFailure(isStopping, now);
        if (presence == Presence.Partial)
            return;
        var value = ValueOf(presence);
        if (_certain is null)
            log.Note(_works, SignalValue.Good, from: null, now);
        if (wasPartial && value == SignalValue.Good && _certain is { Value: SignalValue.Good, Until: var restartedAt })
            log.Note(_holds, SignalValue.Bad, restartedAt, restartedAt); // it has restarted behind its VIP
        else if (value == _certain?.Value)
            return;
        log.Note(_holds, value, _certain?.Until, now, fault);
        _isInherited = _certain is null;
        _certain = (value, now);
        _servesSince = now;
    }

    private SignalValue ValueOf(Presence presence)
    {
        if (presence == Presence.Serving)
            return SignalValue.Good;
        return Declared is { Disabled: false } ? SignalValue.Bad : SignalValue.Off;
    }

    private void FollowFailure(bool isStopping, Instant now)
    {
        if (_failedUntil is not { } until)
            return;
        if (isStopping)
        {
            _failedUntil = _mayHeal ? until : now;
        }
        else if (Presence != Presence.Serving || now - until > LongestReaction)
        {
            log.Note(_works, SignalValue.Good, until, now);
            _failedUntil = null;
        }
    }
}
