using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>How long a move kept clients waiting. Timelines, alerts, metrics and incidents all take it from here.</summary>
internal static class Downtime
{
    /// <summary>Events do not tell a slow move from a group that was disabled for a while. The status does.</summary>
    private const double LongestPlannedMs = 10_000;

    /// <summary>The group was down before the cluster decided to move it.</summary>
    public static bool IsFault(string cause) =>
        cause is OrderCause.NodeLost or OrderCause.ResourceFailed or EventKind.LeaseLost or EventKind.QuorumLost;

    public static bool IsPlanned(string? cause) => cause is OrderCause.Move or OrderCause.Standby or OrderCause.Failback
        or OrderCause.Constraint or OrderCause.Topology or OperationKind.Restart;

    public static bool MayBeOnPurpose(string cause, bool isInPlace, double? ms) =>
        ms > LongestPlannedMs && (cause == OrderCause.Topology || (isInPlace && IsPlanned(cause)));

    /// <summary>A probe's gap, or 0 if a probe watched all of the move and lost nothing.</summary>
    public static double? Measured(Scene scene) => scene.GapEnded?.Number("gapMs")
        ?? (scene is { Started: { } started, Trouble.Cause: not (OrderCause.FirstStart or Trouble.Shutdown), GapStarted: null }
            && started.Number(ProbeWitness.ProbedMs) > scene.Ms(started) ? 0 : null);

    /// <summary>The time without an owner that could answer; null if the events do not show when service ended.</summary>
    public static Estimate? Estimated(Scene scene)
    {
        if (scene.Started is not { } started || scene.Departure.HasNoWitness())
            return null;
        if (scene.Departure.Events.Exists(e => e.Is(EventKind.MigrationDone, "group", scene.Group.Name)))
            return null; // only the hypervisor knows for how long the machine was paused
        var estimate = Estimate.Of(scene, started);
        return MayBeOnPurpose(scene.Trouble.Cause, scene.Move.From == scene.Move.To, estimate?.Ms) ? null : estimate;
    }
}
