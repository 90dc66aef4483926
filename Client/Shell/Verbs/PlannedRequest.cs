using ClusterPortal.Client.Shell.Views;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>A change or an action that a back end has planned, and that waits for the user's consent.</summary>
/// <param name="StartAsync">Takes the plan that has the consent.</param>
internal record PlannedRequest<T>(ShownPlan Plan, Func<ShownPlan, Task<T>> StartAsync)
{
    /// <value>For a back end that refuses a request which would by then do worse than its plan. Null: it never does.</value>
    public Func<Task<ShownPlan>>? PlanAgainAsync { get; init; }
}
