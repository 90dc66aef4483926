using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>What a move's cause and a probe say about its downtime. <see cref="MoveDowntimes"/> has the figures.</summary>
internal static class Downtime
{
    /// <summary>The group was down before the cluster decided to move it.</summary>
    public static bool IsFault(string cause) =>
        cause is OrderCause.NodeLost or OrderCause.ResourceFailed or EventKind.LeaseLost or EventKind.QuorumLost
            or EventKind.NodeStoodStill;

    public static bool IsPlanned(string? cause) => cause is OrderCause.Move or OrderCause.Standby or OrderCause.Failback
        or OrderCause.Constraint or OrderCause.Topology or OperationKind.Restart;

    /// <summary>A probe's gap, or 0 if a probe watched all of the move and lost nothing.</summary>
    public static double? Measured(Scene scene) => scene.GapEnded?.Number("gapMs")
        ?? (scene is { Started: { } started, Trouble.Cause: not (OrderCause.FirstStart or Trouble.Shutdown), GapStarted: null }
            && started.Number(ProbeWitness.ProbedMs) > scene.Ms(started) ? 0 : null);
}
