using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Refuses the actions that would have to stop a group on a node in maintenance.</summary>
internal static class MaintenanceRefusal
{
    /// <summary>Null: no maintenance stands against the action.</summary>
    public static Sentence? Of(OperationRequest request, ClusterView view)
    {
        var running = view.Groups.SelectMany(group => group.Owners, (group, owner) => (Group: group.Name, Owner: owner));
        var affected = request switch
        {
            { Kind: OperationKind.Standby } => running.Where(one => one.Owner == request.Node),
            { Kind: OperationKind.Restart } => running.Where(one => one.Group == request.Group),
            { Kind: OperationKind.Move, Target: { } target } => running.Where(one => one.Group == request.Group && one.Owner != target),
            _ => [],
        };
        return affected.Where(one => view.ReportOf(one.Owner)!.Membership.Maintenance)
            .Select(one => (Sentence)$"{one.Owner} is in maintenance, so {one.Group} cannot stop there. Run end-maintenance first.")
            .FirstOrDefault();
    }
}
