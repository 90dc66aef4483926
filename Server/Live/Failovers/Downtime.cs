using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>What a probe says about a move's downtime. <see cref="MoveFacts"/> has the figures.</summary>
internal static class Downtime
{
    /// <summary>A probe's gap, or 0 if a probe watched all of the move and lost nothing.</summary>
    public static double? Measured(Scene scene) => scene.GapEnded?.Number("gapMs")
        ?? (scene is { Started: { } started, Trouble.Cause: not (OrderCause.FirstStart or Trouble.Shutdown), GapStarted: null }
            && started.Number(ProbeWitness.ProbedMs) > scene.Ms(started) ? 0 : null);
}
