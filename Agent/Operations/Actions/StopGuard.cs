using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Fails and undoes an action that leaves a group stopped, although its caller has consented to no stop.</summary>
internal static class StopGuard
{
    /// <summary>The groups that must run again afterwards. A stop in the admitted plan has consent, or it would be refused.</summary>
    /// <param name="allow">The caller's <see cref="Allowance"/>, if any.</param>
    /// <param name="predicted">The impacts of the admitted plan.</param>
    public static IReadOnlyList<string> Guarded(ClusterStatus before, string? allow, IEnumerable<Impact> predicted)
    {
        if (allow == Allowance.Stop)
            return [];
        var stopping = predicted.Where(impact => impact.Effect == ImpactEffect.Stop).Select(impact => impact.Group).OfType<string>();
        var running = ClusterView.Of(before).Groups.Where(group => group.Owners.Count > 0).Select(group => group.Name);
        return [.. running.Except(stopping, StringComparer.Ordinal)];
    }

    /// <param name="guarded">From <see cref="Guarded"/>.</param>
    public static ActionPlan Around(ActionPlan plan, IReadOnlyList<string> guarded)
    {
        var grace = new GracePeriod(ServiceLoss.Grace);
        return plan with
        {
            WaitsFor = now => plan.WaitsFor(now) ?? Stopped(now).Select(Waiting).FirstOrDefault(),
            Failure = now => plan.Failure(now) ?? grace.Lasting(now, Stop(now)),
            Undo = now => plan.Undo(now) ?? (Stopped(now).Any() ? plan.UndoOfStop(now) : null),
            Afterwards = (now, hasFailed) => plan.Afterwards(now, hasFailed) is { } next ? Around(next, guarded) : null,
        };

        IEnumerable<string> Stopped(ClusterStatus now) => plan.Stopped(now).Intersect(guarded, StringComparer.Ordinal);

        Sentence? Stop(ClusterStatus now) => plan.WaitsFor(now) is null ? Stopped(now).Select(Relocation.NoNode).FirstOrDefault() : null;

        static Sentence Waiting(string group) => $"{group} does not serve again yet";
    }
}
