using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>
/// Agents that observe move and drain nothing. An action that only said "done" would invite the reboot of a machine that still serves.
/// </summary>
internal static class ObservedActions
{
    public static Sentence NoEffect =>
        $"The agents only observe, so this has no effect until the take-over. The previous software still decides who gets clients.";

    public static bool ClearsMachine(string kind) => kind is OperationKind.Standby or OperationKind.OutOfService or OperationKind.Drain;

    /// <summary>The action is still accepted, because it may prepare the take-over. It has nothing to wait for.</summary>
    public static ActionPlan WithWarning(ActionPlan plan) => plan with
    {
        Note = NoEffect,
        WaitsFor = _ => null,
        Findings = _ => [],
        Shortfall = _ => NoEffect,
        Afterwards = (now, hasFailed) => plan.Afterwards(now, hasFailed) is { } next ? WithWarning(next) : null,
    };
}
