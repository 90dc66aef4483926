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

    /// <summary>From the fault or the stop until the start; null if the events do not show when service ended.</summary>
    public static double? Estimated(Scene scene)
    {
        var (move, cause) = (scene.Move, scene.Trouble.Cause);
        if (scene.Started is not { } started)
            return null;
        if (cause == Trouble.Shutdown)
            return scene.Ms(started);

        // The story covers only the end of the outage: after a failed start elsewhere, and after all nodes lost power.
        if ((move.Floor > 0 && scene.History[move.Floor - 1].Kind == EventKind.GroupStarting)
            || scene.First.Is(EventKind.OrderGiven, "cause", OrderCause.FirstStart))
            return null;
        var own = scene.Since.TakeWhile(e => e.Id != started.Id).Where(e => e.Said("group") == scene.Group.Name).ToList();
        var stop = own.Exists(e => e.Kind == EventKind.MigrationDone) ? null : own.Find(e => e.Kind == EventKind.GroupStopping);
        double? since = IsFault(cause) && move.From is not null ? 0 : stop is null ? null : scene.Ms(stop);
        var ms = scene.Ms(started) - since;
        return MayBeOnPurpose(cause, move.From == move.To, ms) ? null : ms;
    }
}
