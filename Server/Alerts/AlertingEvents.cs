using System.Collections.Frozen;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>Which events are sent as alerts. They are marked as they are stored, so that no restart loses one.</summary>
public static class AlertingEvents
{
    /// <summary>What no problem covers. A group's start is sent only if it ends a failover.</summary>
    internal static readonly FrozenSet<string> Kinds = FrozenSet.ToFrozenSet(
        [
            EventKind.GroupStarted, EventKind.FallbackOn, EventKind.FallbackOff, EventKind.PoolLow, EventKind.PoolRestored,
            EventKind.CertificateEnding, EventKind.FenceDeviceDistrusted, EventKind.NetworkPaused,
        ],
        StringComparer.Ordinal);

    /// <summary>What a node has stored long before it was enrolled, as in a cluster that is adopted, is history.</summary>
    /// <param name="behind">How far the node's clock is behind the portal's.</param>
    public static bool IsDue(NodeEvent e, TimeSpan behind, DateTimeOffset enrolledAt)
    {
        if (!Kinds.Contains(e.Kind))
            return false;
        var now = DateTimeOffset.UtcNow;
        var age = now - e.At;
        // An event from the node's future is from another setting of its clock, so the present offset says nothing about it.
        var trueAge = age - behind > -AlertPace.Window ? age - behind : age;
        return trueAge < AlertPace.Window || trueAge < now - enrolledAt;
    }

    /// <summary>Whether it takes the node's clock to decide: by the portal's, the event does not look new.</summary>
    public static bool IsInDoubt(NodeEvent e) => Kinds.Contains(e.Kind) && (DateTimeOffset.UtcNow - e.At).Duration() >= AlertPace.Window;

    /// <summary>A long pause has opened an alert, so its report is no news. To a pair, one lost link looks like a pause.</summary>
    internal static bool IsAlertedPause(ClusterEvent e, IEnumerable<ClusterEvent> history) =>
        e.Kind == EventKind.NetworkPaused && AlertsIn(new(e), history).Any(kind => MayStandForPause(kind) || kind == ProblemCode.NodeLost);

    internal static bool MayStandForPause(string? alertKind) =>
        alertKind is ProblemCode.NoQuorum or ProblemCode.GroupDown or ProblemCode.ClusterSilent;

    /// <summary>
    /// Health checks fail in a pause, and pass some time after it. Neither is news. A server that stays down opens an alert of its own.
    /// </summary>
    /// <param name="isPausedNow">The report of that pause is still to come.</param>
    internal static bool IsSymptomOfPause(ClusterEvent e, IReadOnlyList<ClusterEvent> history, bool isPausedNow)
    {
        var onset = e.Kind switch
        {
            EventKind.PoolLow or EventKind.FallbackOn => e,
            EventKind.PoolRestored => Preceding(EventKind.PoolLow),
            EventKind.FallbackOff => Preceding(EventKind.FallbackOn),
            _ => null,
        };
        return onset is not null && (isPausedNow || NetworkPause.Around(onset.Order, history) is not null);

        ClusterEvent? Preceding(string kind) => history.LastOrDefault(other =>
            other.Kind == kind && other.Node == e.Node && other.Order <= e.Order && other.Said("service") == e.Said("service"));
    }

    /// <summary>The report of a pause names what has moved or restarted. An alert that was sent in its place could name no move.</summary>
    internal static bool IsToldByPause(Arrival arrival, IEnumerable<ClusterEvent> history)
    {
        if (arrival.Pause is not { } pause)
            return false;
        var isInPlace = arrival.Story.From == arrival.Story.To;
        return !IsAlertedPause(pause.Report, history) || (isInPlace && AlertsIn(pause, history).Any(MayStandForPause));
    }

    private static IEnumerable<string?> AlertsIn(NetworkPause pause, IEnumerable<ClusterEvent> history) =>
        history.Where(e => e.Kind == EventKind.AlertOpened).Where(pause.Includes).Select(alert => alert.Said("reason"));
}
