using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Operations;

/// <summary>What the next portal needs to follow an action, and can no longer read from the status. Stored as its context.</summary>
/// <param name="NewestEvent">Later events may be results of the action.</param>
/// <param name="Witnesses">The nodes whose reports must be back before the status proves anything.</param>
/// <param name="Leaving">The groups that the action takes off its node.</param>
internal sealed record ActionOrigin(
    OperationRequest Request, long NewestEvent, IReadOnlyList<string> Witnesses, IReadOnlyList<string> Leaving)
{
    /// <value>The actions whose goal the status shows. The result of a check, for example, is lost with the portal that asked.</value>
    public static IReadOnlyList<string> Kinds { get; } =
    [
        OperationKind.Move, OperationKind.Release, OperationKind.Restart, OperationKind.Standby, OperationKind.Online,
        OperationKind.Maintenance, OperationKind.EndMaintenance, OperationKind.Drain, OperationKind.Undrain,
        OperationKind.OutOfService, OperationKind.InService, OperationKind.Fence,
    ];

    /// <value>Null: the action has no undo, or a portal before 0.7.0 has begun it.</value>
    public Reserves? Reserves { get; init; }

    /// <value>See <see cref="StopGuard.Guarded"/>. Null: a portal before 0.8.0 has begun the action.</value>
    public IReadOnlyList<string>? Guarded { get; init; }

    public static ActionOrigin Of(OperationRequest request, ClusterStatus status)
    {
        var view = ClusterView.Of(status);
        var newestEvent = status.RecentEvents.Select(e => e.Id).DefaultIfEmpty().Max();
        var witnesses = status.Nodes.Select(node => node.Name).Where(view.IsReporting).ToList();
        if (request.Kind == OperationKind.Fence)
            witnesses.Remove(request.Target ?? request.Node!);
        var emptiesNode = request.Kind is OperationKind.Standby or OperationKind.OutOfService;
        var leaving = emptiesNode ? ActionPlanner.BusyOn(view, request.Node!) : [];
        return new(request with { Why = "" }, newestEvent, witnesses, [.. leaving])
        {
            Reserves = new ActionPlanner(request, status).Plan().Value?.Reserves,
        };
    }

    /// <returns>Null while the status does not allow it.</returns>
    public ActionPlan? TryPlanAgain(ClusterStatus now, ClusterOperation operation)
    {
        if (!Witnesses.All(ClusterView.Of(now).IsReporting))
            return null;
        var before = now.WithoutWatch() with
        {
            RecentEvents = [.. now.RecentEvents.Where(e => e.Id <= NewestEvent)],
            Operations = [.. now.Operations.Where(other => other.StartedAt < operation.StartedAt)],
        };
        var plan = new ActionPlanner(Request, before) { Reserves = Reserves, Leaving = Leaving, HasBegun = true }.Plan().Value;
        if (plan is null || Leaving.Count == 0 || Request.Kind != OperationKind.Standby)
            return plan;

        // The new plan knows only the groups that are still on the node. Those that have left must serve again too.
        var view = ClusterView.Of(before);
        var gone = Leaving.Except(ActionPlanner.BusyOn(view, Request.Node!), StringComparer.Ordinal);
        var relocation = new Relocation(view, gone) { Leaving = Request.Node };
        return plan with
        {
            WaitsFor = status => plan.WaitsFor(status) ?? relocation.WaitsFor(status),
            Failure = status => plan.Failure(status) ?? relocation.Failure(status),
            Findings = status => relocation.Findings(status).Concat(plan.Findings(status)),
            Stopped = status => relocation.Stopped(status).Union(plan.Stopped(status), StringComparer.Ordinal),
            ThroughWithin = relocation.Within > plan.ThroughWithin ? relocation.Within : plan.ThroughWithin,
            IsUnderWay = status => plan.IsUnderWay(status) || relocation.IsUnderWay(status),
        };
    }
}
