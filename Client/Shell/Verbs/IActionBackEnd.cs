using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>Plans and starts actions for <see cref="ActionFlow"/>, which does all the asking and printing.</summary>
internal interface IActionBackEnd
{
    Task<PlannedAction> PlanAsync(ActionVerb verb, OperationRequest request);

    Task<FollowedOperation> StartDrillAsync();
}

/// <param name="Request">With the node that it concerns by default.</param>
internal sealed record PlannedAction(OperationRequest Request, ShownPlan Plan, Func<ShownPlan, Task<FollowedOperation>> StartAsync)
    : PlannedRequest<FollowedOperation>(Plan, StartAsync);
