using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Fencing;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Takes each group one step towards the plan. A group starts only when every other node is known to have stopped it: a member has
/// reported that in this view, or <see cref="StopProof"/> shows it for a node outside.
/// </summary>
internal sealed class GroupDecisions(
    ClusterConfig cluster, MemberReports members, OrderBook orders, StopProof proof, CopyCheck copies, MigrationOrders migrations,
    AppendOrders appends, CurrentCopies currentCopies, RevisionSpread spread, PauseRecovery recovery)
{
    /// <summary>Gives the next order, if one is due, and returns what the group waits for.</summary>
    public Wait Decide(GroupInView group, GroupDependencies dependencies)
    {
        if (!group.Unreported.IsEmpty)
            return For(WaitReason.Reports, cluster.Best(group.Unreported));
        if (migrations.UnderWay(group) is { } migration)
            return migration;
        if (group.Running.IsEmpty && (group.Target < 0 || group.Order.NamesOtherThan(group.Target)) && AwaitRevision(group) is { } mixed)
            return mixed;
        if (group.Running.IsEmpty)
            return group.Target < 0 ? LeaveStopped(group, dependencies) : Start(group, dependencies);
        var state = members.StateOf(group.Owner, group.Name);
        var mayBeLeftAlone = group.Running.Count == 1 && state != GroupState.Starting;
        if (mayBeLeftAlone && cluster.Declared(group.Owner) is { Maintenance: true })
            return For(WaitReason.Maintenance, group.Owner);
        if (AllBlocked(group, group.Running) is { } blocked)
            return blocked;
        if (mayBeLeftAlone && group.Declared.Unmanaged == true)
            return Wait.None;
        if (copies.PreventsMove(group) is { } copy)
            return copy;
        var keeps = group.Owner == group.Target && state is GroupState.Started or GroupState.Starting
            && !group.LosesDependency && dependencies.NeededBy(group).TrueForAll(needed => needed.Stays);
        var isSpared = !keeps && state is GroupState.Started or GroupState.Starting && recovery.Spares(group, dependencies);
        return keeps || isSpared ? Keep(group) : Evict(group, dependencies);
    }

    /// <summary>A move that has begun is not held up.</summary>
    private Wait? AwaitRevision(GroupInView group) => group.Order.Kind == OrderKind.Stop ? null : spread.Pending;

    private Wait Keep(GroupInView group)
    {
        if (appends.Decide(group) is { } appending)
            return appending;
        orders.Assign(group, group.Owner);
        if (group.Running.Count > 1)
            return AllBlocked(group, group.Running.Without(group.Owner)) ?? For(WaitReason.Start, group.Owner);
        if (group.Order.Kind != OrderKind.Start && Resume(group) is { } wait)
            return wait;
        return group.InTransition ? For(WaitReason.Start, group.Owner) : Wait.None;
    }

    /// <summary>
    /// For a group that is starting without an order: a hold or an earlier incarnation left its services running. Its addresses need the
    /// same proof as in any start.
    /// </summary>
    private Wait? Resume(GroupInView group)
    {
        var declared = group.Declared;
        if (members.ReportOf(group.Owner, group.Name) is not { IsLeftRunning: true } report)
            return null;
        var isAsDeclared = report.Hash == group.Order.HashOf(declared);
        if (!isAsDeclared && !members.Defers(group.Owner, report))
            return For(WaitReason.Revision, group.Owner);
        // If the owner stops the group meanwhile, the order starts the declared services, which it may never have held.
        var wait = members.Conflict(declared, group.Owner)
            ?? proof.Missing(declared with { Resources = [.. declared.Resources.Where(r => r.EndsWithLease || !isAsDeclared)] });
        if (wait is null)
            orders.Start(group, group.Owner);
        return wait;
    }

    private Wait Evict(GroupInView group, GroupDependencies dependencies)
    {
        if (group.StartedOn.Contains(group.Owner) && dependencies.UnreportedBelow(group) is { IsEmpty: false } late)
            return For(WaitReason.Reports, cluster.Best(late));
        if (group.Running.Count == 1 && AwaitRevision(group) is { } revision)
            return revision;
        if (group is { MayStay: true, Running.Count: 1, Target: >= 0 } && proof.IsBeingFenced(group.Target))
            return For(WaitReason.Fencing, group.Target);
        if (group is { Running.Count: 1, InTransition: false, LosesDependency: false, History.Awaited: { } doubtful })
            return new Wait(WaitReason.Conditions, doubtful);
        if (dependencies.StopsFirst(group) is { } dependent)
            return new Wait(WaitReason.Dependents, dependent);
        if (WaitsWhileServing(group) is { } outside)
            return outside;
        if (migrations.Begin(group, dependencies) is { } migration)
            return migration;
        if (copies.BeforeStop(group) is { } staging)
            return staging;
        orders.Stop(group);
        return For(WaitReason.StopElsewhere, cluster.Best(group.Running));
    }

    /// <summary>
    /// If the start would wait for a node outside the view, the stop waits too, so that clients are served meanwhile. A group that must
    /// leave its node waits only for grants, which take a bounded time.
    /// </summary>
    private Wait? WaitsWhileServing(GroupInView group) =>
        group.Target >= 0 && group.Running.Count == 1 && group.StartedOn.Contains(group.Owner)
        && proof.Missing(group.Declared) is { } outside && (outside.Reason == WaitReason.Grants || group.MayStay)
            ? outside
            : null;

    private Wait LeaveStopped(GroupInView group, GroupDependencies dependencies)
    {
        orders.Stop(group);
        if (group.Declared.Disabled || group.Declared.Unmanaged == true)
            return Wait.None;
        return dependencies.StartingClone(group) is { } clone ? new Wait(WaitReason.Dependency, clone)
            : copies.InTheWay(group, -1) ?? AwaitCandidate(group);
    }

    /// <summary>No start is planned, so nothing else would fence a lost node that has the only current copy.</summary>
    private Wait AwaitCandidate(GroupInView group)
    {
        foreach (var primary in currentCopies.LostPrimaries(group.Declared))
            proof.PowerCycle(primary, FenceReason.Unresponsive);
        var shortage = currentCopies.Of(group.Name);
        if (shortage is not { AreLost: true })
            return new Wait(WaitReason.NoCandidate) { Copies = shortage };
        foreach (var other in shortage.Current)
            proof.PowerCycle(other, FenceReason.CurrentCopy);
        return For(WaitReason.NoCandidate, cluster.Best(shortage.Current)) with { Copies = shortage };
    }

    /// <summary>No member runs the group, and it has a target.</summary>
    private Wait Start(GroupInView group, GroupDependencies dependencies)
    {
        var target = group.Target;
        if (members.OwesStart(target, group))
            return For(group.Behind.Contains(target) ? WaitReason.Revision : WaitReason.Start, target);
        if (group.Order.NamesOtherThan(target))
        {
            // That order may still be in flight. The stop withdraws it, and outdates the former target's report.
            var former = group.Order.Target;
            orders.Stop(group);
            return For(WaitReason.Reports, former);
        }

        // An order that its target does not receive could not be withdrawn either.
        if (!members.HasEchoed(target, group.Order.Sequence))
            return For(WaitReason.Reports, target);
        if (dependencies.NeededBy(group).Find(needed => !needed.Started) is { } first)
            return new Wait(WaitReason.Dependency, first.Name);
        if (recovery.AwaitFormerOwner(group) is { } formerOwner)
            return formerOwner;
        if (group.AwaitsOperator && proof.Missing(group.Declared) is { } unproven)
            return unproven;
        // A target that stays behind gets the order anyway. If it cannot obey, it becomes the coordinator.
        if ((members.Conflict(group.Declared, target, group.Behind) ?? proof.Missing(group.Declared) ?? AwaitRevision(group)) is { } wait)
            return wait;
        if (dependencies.StartsFirst(group) is { } earlier)
            return new Wait(WaitReason.Dependency, earlier);
        var report = members.ReportOf(target, group.Name);
        if (report.Eligibility.State == EligibilityState.Pending)
            return For(WaitReason.Conditions, target);
        if (group.History.Awaited is { } lastOwner)
            return new Wait(WaitReason.Conditions, lastOwner);
        if (copies.BeforeStart(group, target) is { } unordered)
            return unordered;
        group.History.NoteStart(target, report.FailCount, Backoff.Threshold(group.Declared));
        orders.Start(group, target);
        return For(WaitReason.Start, target);
    }

    /// <summary>If the group is blocked on all these nodes, no order helps.</summary>
    private Wait? AllBlocked(GroupInView group, NodeSet nodes)
    {
        foreach (var node in nodes)
        {
            if (members.StateOf(node, group.Name) != GroupState.Blocked)
                return null;
        }

        var first = cluster.Best(nodes);
        return For(members.AsksToBeFenced(first) ? WaitReason.Fencing : WaitReason.Cleanup, first);
    }

    private Wait For(WaitReason reason, int node) => new(reason, cluster.Name(node));
}
