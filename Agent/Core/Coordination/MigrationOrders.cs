using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Orders live migrations. The coordinator names the target in an order that starts nothing, and the two nodes do the rest. If the target
/// declines or gives up, the group is stopped and started like any other.
/// </summary>
internal sealed class MigrationOrders(ClusterConfig cluster, MemberReports members, OrderBook orders)
{
    /// <summary>A migration that has begun runs to its end, whatever the plan is by now: a stop would catch the guest half way.</summary>
    public Wait? UnderWay(GroupInView group)
    {
        if (group.Declared.Resources is not [VmResource])
            return null;
        var (target, source) = (-1, -1);
        foreach (var member in group.Running)
        {
            var report = members.ReportOf(member, group.Name);
            if (report.Migration.State == MigrationState.Awaiting)
                target = member;
            else if (report is { Migration.State: MigrationState.Sending or MigrationState.Sent, State: not GroupState.Blocked })
                source = member;
        }

        if (target < 0)
            return source >= 0 ? new Wait(WaitReason.StopElsewhere, cluster.Name(source)) : null;
        orders.Assign(group, target); // a new view has no order yet, and an older source needs one
        return new Wait(WaitReason.Migration, cluster.Name(target));
    }

    /// <summary>For a group that is to leave its node. Null: it has to be stopped.</summary>
    public Wait? Begin(GroupInView group, GroupDependencies dependencies)
    {
        var (declared, source, target) = (group.Declared, group.Owner, group.Target);
        var wasTried = group.Order.Kind == OrderKind.Stop || group.Order.NamesOtherThan(source);
        if (LiveMigration.MachineOf(declared.Resources) is null || group.Running.Count != 1 || target < 0 || target == source || wasTried
            || !dependencies.NeededBy(group).TrueForAll(needed => needed.Started))
            return null;
        var report = members.ReportOf(source, group.Name);
        if (report.State == GroupState.Starting)
            return new Wait(WaitReason.Start, cluster.Name(source));
        if (report.State != GroupState.Started || report.Hash != group.Order.HashOf(declared))
            return null;
        // The guest loses nothing while the target gets ready. But two groups that swap places would wait for each other.
        if (members.Conflict(declared, target) is { } wait)
            return wait.Reason == WaitReason.Dependency ? wait : null;
        if (members.ReportOf(target, group.Name).Eligibility.State == EligibilityState.Pending)
            return new Wait(WaitReason.Conditions, cluster.Name(target));
        orders.Assign(group, target);
        return new Wait(WaitReason.Migration, cluster.Name(target));
    }
}
