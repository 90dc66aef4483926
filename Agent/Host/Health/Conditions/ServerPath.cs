using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>What a director's checks say about all the real servers of one group.</summary>
internal enum ServerReach
{
    /// <summary>A check has no result yet, a server has just begun to recover, or none may get clients.</summary>
    Undecided,

    /// <summary>Each server has failed its last check, but some not often enough to be down.</summary>
    Fading,

    /// <summary>Each server is down, and has failed its last check.</summary>
    None,

    /// <summary>A server gets clients, and has passed its last check.</summary>
    Some,
}

/// <summary>What the other directors of a group have answered to one that reaches none of its real servers.</summary>
/// <param name="Reaching">Those that reach one.</param>
/// <param name="AllFail">Each has answered that it reaches none either.</param>
internal sealed record OtherDirectors(IReadOnlyList<string> Reaching, bool AllFail)
{
    public static readonly OtherDirectors Unknown = new([], AllFail: false);
}

/// <summary>
/// Whether this director's own path to the real servers of one group is at fault. That takes proof, because the servers themselves may
/// be down: another director must reach one for longer than two directors can differ about the same event. Pure.
/// </summary>
internal sealed class ServerPath(string group)
{
    /// <summary>For the rounds of asking, and for a path that is back a moment later than another after a pause of the network.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(5);

    private OtherDirectors _others = OtherDirectors.Unknown;
    private Instant _othersReachSince = Instant.Never;
    private Instant _allFailSince = Instant.Never;
    private Instant _heardAt = Instant.Past;
    private Instant _settlesAt = Instant.Past;
    private bool _wasCutOff;

    /// <summary>Directors notice the failure or return of a server up to one check apart.</summary>
    public static TimeSpan HoldDown(IEnumerable<VirtualService> services)
    {
        var checks = services.SelectMany(ServerHealth.Candidates, (service, server) => server.Check ?? service.Check);
        return Margin + TimeSpan.FromMilliseconds(checks.Select(check => (long)check.IntervalMs + check.TimeoutMs).DefaultIfEmpty().Max());
    }

    /// <summary>The hold-down runs from then on, beside the failures that <c>failureCount</c> asks for, and not after them.</summary>
    public static bool FailsEveryCheck(ServerReach reach) => reach is ServerReach.Fading or ServerReach.None;

    public void Hear(OtherDirectors others, Instant now)
    {
        _others = others;
        _heardAt = now;
        _othersReachSince = others.Reaching.Count > 0 ? Instant.Min(_othersReachSince, now) : Instant.Never;
        _allFailSince = others.AllFail ? Instant.Min(_allFailSince, now) : Instant.Never;
    }

    /// <summary>A failing condition makes this node the last resort, and a settling one holds a failback back. Null: neither.</summary>
    public ConditionReport? Judge(ServerReach reach, TimeSpan holdDown, Instant now)
    {
        if (!FailsEveryCheck(reach))
            Hear(OtherDirectors.Unknown, now);
        if (reach != ServerReach.None)
            return Recovery(reach, holdDown, now);

        if (_others.Reaching.Count > 0 && _heardAt - _othersReachSince >= holdDown)
        {
            _wasCutOff = true;
            return Report(ConditionState.Failing, $"it reaches no real server, unlike {string.Join(", ", _others.Reaching)}");
        }

        // The owner's checks may be late for a moment, which must not let the group fail back to this director.
        var isSharedFault = _others.AllFail && !_wasCutOff && _heardAt - _allFailSince >= Margin;
        return isSharedFault ? null : Report(ConditionState.Settling, $"it reaches no real server");
    }

    /// <summary>A failback waits until the checks of the other servers have had their turn too.</summary>
    private ConditionReport? Recovery(ServerReach reach, TimeSpan holdDown, Instant now)
    {
        if (_wasCutOff && reach != ServerReach.Some)
            return Report(ConditionState.Settling, $"it reaches no real server");
        if (_wasCutOff)
            _settlesAt = now + holdDown;
        _wasCutOff = false;
        return now < _settlesAt ? Report(ConditionState.Settling, $"available again") : null;
    }

    private ConditionReport Report(ConditionState state, Sentence detail) => new()
    {
        Group = group,
        Name = ConditionReport.ServersKind,
        Kind = ConditionReport.ServersKind,
        State = state,
        RulesOut = state == ConditionState.Failing,
        Detail = Sentence.Text(detail),
    };
}
