using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Actions;

/// <summary>Which operations every page of a cluster shows.</summary>
internal static class ShownOperations
{
    private static readonly TimeSpan AfterTheirEnd = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan AfterARollback = TimeSpan.FromMinutes(15);

    public static IEnumerable<ClusterOperation> Of(ClusterStatus status, DateTimeOffset now) =>
        status.Operations.Where(operation => operation.EndedAt is null).Concat(JustEnded(status, now)).Concat(OfMachinesOut(status))
            .Concat(RolledBack(status, now)).DistinctBy(operation => operation.Id);

    /// <summary>Whoever acts on a node must read the result before switching that node off.</summary>
    public static bool ShowsFindings(ClusterOperation operation) =>
        operation.Kind is OperationKind.OutOfService or OperationKind.InService or OperationKind.Standby
        || operation.State == OperationState.Failed;

    /// <summary>The last success and the last failure, so that a series of actions does not fill the screen.</summary>
    private static IEnumerable<ClusterOperation> JustEnded(ClusterStatus status, DateTimeOffset now) => status.Operations
        .Where(operation => now - operation.EndedAt < AfterTheirEnd && !IsOvertaken(operation, status))
        .OrderByDescending(operation => operation.EndedAt).DistinctBy(operation => operation.State == OperationState.Done);

    /// <summary>After a later change, the Undo of a success would be taken for that of the change.</summary>
    private static bool IsOvertaken(ClusterOperation operation, ClusterStatus status) =>
        operation.State == OperationState.Done && operation.Revision < status.Cluster.Revision;

    /// <summary>A user who has looked away must learn that the last change is not in force.</summary>
    private static IEnumerable<ClusterOperation> RolledBack(ClusterStatus status, DateTimeOffset now) => status.Operations
        .Where(operation => operation.Kind == OperationKind.Apply).OrderByDescending(operation => operation.StartedAt).Take(1)
        .Where(operation => operation.State == OperationState.RolledBack && now - operation.EndedAt < AfterARollback);

    /// <summary>A drain takes minutes, and its user may look away. So the result stays until the machine returns.</summary>
    private static IEnumerable<ClusterOperation> OfMachinesOut(ClusterStatus status) => status.Operations
        .Where(operation => operation.Kind is OperationKind.OutOfService or OperationKind.InService)
        .Where(operation => Offers.IsOutOfService(status.Topology, operation.Subject))
        .OrderByDescending(operation => operation.StartedAt).DistinctBy(operation => operation.Subject, StringComparer.Ordinal)
        .Where(operation => operation is not { Kind: OperationKind.InService, State: OperationState.Done });
}
