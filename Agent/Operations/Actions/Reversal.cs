using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>
/// Notices that a later request has undone what agents were asked to do. A request to the portal shows as a newer operation. A command
/// on a node shows only in the reports, where the goal was reached and is then lost again.
/// </summary>
/// <param name="before">The status when the action was planned.</param>
/// <param name="isRival">Whether an operation sets the same thing as the action, to any value.</param>
/// <param name="hasSameGoal">Whether such an operation sets it to the action's value.</param>
internal sealed class Reversal(ClusterStatus before, Func<ClusterOperation, bool> isRival, Func<ClusterOperation, bool> hasSameGoal)
{
    private bool _wasReached;

    /// <param name="isStandby">The goal.</param>
    public static Reversal OfStandby(ClusterStatus before, string node, bool isStandby) => new(before,
        operation => operation.Kind is OperationKind.Standby or OperationKind.Online && operation.Subject == node,
        operation => operation.Kind == (isStandby ? OperationKind.Standby : OperationKind.Online));

    /// <param name="machine">The subject of the in-service.</param>
    public static Reversal OfReturn(ClusterStatus before, string machine) => new(before,
        operation => operation.Kind is OperationKind.OutOfService or OperationKind.InService && operation.Subject == machine,
        operation => operation.Kind == OperationKind.InService);

    /// <param name="subject">That of the move or the release.</param>
    public static Reversal OfPin(ClusterStatus before, string group, string subject) => new(before,
        operation => operation.Kind is OperationKind.Move or OperationKind.Release && operation.Subject.Split(" → ")[0] == group,
        operation => operation.Subject == subject);

    /// <param name="isReached">Whether the reports show the action's value now; null: they do not tell.</param>
    public bool HasHappened(ClusterStatus now, bool? isReached)
    {
        _wasReached |= isReached == true;
        return (_wasReached && isReached == false) || HasNewerRival(now);
    }

    /// <summary>Operations are listed newest first. The action's own is among those that the status of its start did not have.</summary>
    public bool HasNewerRival(ClusterStatus now)
    {
        var rivals = now.Operations.ExceptBy(before.Operations.Select(old => old.Id), operation => operation.Id).Where(isRival).ToList();
        return rivals is [var newest, .. var earlier] && !hasSameGoal(newest) && earlier.Exists(operation => hasSameGoal(operation));
    }
}
