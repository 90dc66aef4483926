using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Orders the resources that a revision appends to a running group.</summary>
internal sealed class AppendOrders(ClusterConfig cluster, MemberReports members, OrderBook orders, StopProof proof, CopyCheck copies)
{
    /// <summary>
    /// Null unless the group runs without its last resources. They need a start order, with every check of a first start: the node may
    /// have stopped the group by the time the order arrives, and then starts all of it.
    /// </summary>
    public Wait? Decide(GroupInView group)
    {
        var (declared, owner, report) = (group.Declared, group.Owner, members.ReportOf(group.Owner, group.Name));
        if (group.Running.Count != 1 || report.IsLeftRunning
            || report.Hash == group.Order.HashOf(declared) || !GroupHash.IsOfPrefix(report.Hash, declared.Resources))
            return null;
        if (members.RevisionOf(owner) != cluster.Revision)
            return Wait.None;
        if (report.State == GroupState.Starting || members.OwesStart(owner, group))
            return new Wait(WaitReason.Start, cluster.Name(owner));
        if (group.Order.NamesOtherThan(owner))
            return null;
        if (report.Eligibility.State is EligibilityState.Unready or EligibilityState.Pending)
            return new Wait(WaitReason.Conditions, cluster.Name(owner)); // the start would fail, or an earlier append is failing
        if ((members.Conflict(declared, owner) ?? proof.Missing(declared) ?? copies.BeforeStart(group, owner)) is { } wait)
            return wait;
        orders.Start(group, owner);
        return new Wait(WaitReason.Start, cluster.Name(owner));
    }
}
