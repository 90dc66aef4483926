using System.Collections.Frozen;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Alerts;

/// <summary>Which events are sent as alerts. They are marked as they are stored, so that no restart loses one.</summary>
public static class AlertingEvents
{
    /// <summary>What an agent kept through a long outage is history, not news.</summary>
    private static readonly TimeSpan Oldest = TimeSpan.FromMinutes(10);

    private static readonly FrozenSet<string> Kinds = FrozenSet.ToFrozenSet(
        [
            EventKind.NodeDead, EventKind.QuorumLost, EventKind.QuorumGained, EventKind.GroupStarted, EventKind.GroupBlocked,
            EventKind.FallbackOn, EventKind.FallbackOff, EventKind.CheckFailed, EventKind.CheckRecovered, EventKind.PoolLow,
            EventKind.PoolRestored, EventKind.CertificateEnding, EventKind.ConditionFailed, EventKind.ConditionRecovered,
            EventKind.FenceDeviceDistrusted, EventKind.AlertOpened, EventKind.AlertResolved,
        ],
        StringComparer.Ordinal);

    /// <summary>For an event that the portal's clock stamped.</summary>
    public static bool IsDue(NodeEvent e) => IsDue(e, TimeSpan.Zero);

    /// <param name="behind">How far the node's clock is behind the portal's.</param>
    public static bool IsDue(NodeEvent e, TimeSpan behind)
    {
        if (!IsWorthTelling(e))
            return false;
        var age = DateTimeOffset.UtcNow - e.At;
        // An event from the node's future is from another setting of its clock, so the present offset says nothing about it.
        return (age - behind > -Oldest ? age - behind : age) < Oldest;
    }

    /// <summary>Whether it takes the node's clock to decide: by the portal's, the event does not look new.</summary>
    public static bool IsInDoubt(NodeEvent e) => IsWorthTelling(e) && (DateTimeOffset.UtcNow - e.At).Duration() >= Oldest;

    /// <summary>A retry that fails again is no news. A group that waits is, where only an operator can end the wait.</summary>
    private static bool IsWorthTelling(NodeEvent e) => e.Kind switch
    {
        EventKind.GroupFailed => !e.Data.ContainsKey("retry"),
        EventKind.GroupWaiting => WaitReasons.NeedsOperator(e.Data.GetValueOrDefault("reason")),
        _ => Kinds.Contains(e.Kind),
    };
}
