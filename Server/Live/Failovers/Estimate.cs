using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>
/// What the nodes' events prove about the downtime of a move. It is at least the time in which no node could serve, and at most the
/// time since the owner was last known to serve.
/// </summary>
/// <param name="Bound">As in <see cref="FailoverStory.DowntimeBound"/>.</param>
internal sealed record Estimate(double Ms, string? Bound)
{
    /// <summary>Where the two bounds differ, the one that is usually nearer. Null if that is "at least nothing".</summary>
    public static Estimate? Of(Scene scene, ClusterEvent started)
    {
        var leastMs = Vacancy.Ms(scene, started);
        var atLeast = leastMs > 0 ? new Estimate(leastMs, DowntimeBounds.AtLeast) : null;

        // A condition notices its fault only at its next check.
        if (scene.Trouble.Cause == OrderCause.Condition || scene.Departure.SurelyServedUntil() is not { } servedUntil)
            return atLeast;
        var mostMs = scene.Ms(started) - scene.Ms(servedUntil);

        // A program may answer before its start is confirmed.
        var startingMs = scene.Group.Resources.All(resource => resource.EndsWithLease) ? 0 : started.Number("tookMs") ?? 0;
        if (mostMs - leastMs + startingMs <= scene.Topology.Timing.KeepaliveMs / 2.0)
            return new(mostMs, Bound: null);
        var usualMs = (started.Order - scene.Departure.UsuallyServedUntil()) / 1_000.0;
        return usualMs >= (leastMs + mostMs) / 2 ? new(mostMs, DowntimeBounds.AtMost) : atLeast;
    }
}
