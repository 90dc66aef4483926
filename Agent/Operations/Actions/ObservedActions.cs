using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Agents that observe move and drain nothing. An accepted action would invite work on a machine that still serves.</summary>
internal static class ObservedActions
{
    public static Sentence NoEffect =>
        $"The agents only observe, so this has no effect until the take-over. The previous software still decides who gets clients.";

    public static bool NeedsTakeOver(string kind) => kind is OperationKind.Standby or OperationKind.OutOfService or OperationKind.Drain
        or OperationKind.Maintenance or OperationKind.Restart or OperationKind.Move;
}
