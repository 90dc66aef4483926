using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Clones run on every member, so nobody has to order them: each member starts its own while it has the right to run.</summary>
internal sealed class Clones(NodeContext node, LocalGroups groups)
{
    /// <summary>When a clone that runs nowhere is tried again.</summary>
    public Instant NextDeadline { get; private set; } = Instant.Never;

    private bool Standby => node.Standby || node.Declared(node.Self) is { Standby: true };

    public void Work(Instant leaseEnd)
    {
        NextDeadline = Instant.Never;
        if (node.Maintenance)
            return;
        foreach (var declared in node.Order.Clones)
        {
            if (declared.Unmanaged == true)
                continue;
            var local = groups.Get(declared.Name);
            var wanted = Wanted(declared, local);
            var ready = local.Eligibility.State is EligibilityState.Eligible or EligibilityState.Settling;
            if (wanted && ready && (local.Idle || groups.IsIncomplete(local)) && leaseEnd > node.Now && !AnotherStartsFirst(declared))
                groups.Begin(local, declared, leaseEnd);
            else if (!wanted && local.State == GroupState.Started && !(Standby && groups.IsNeeded(local)))
                groups.Stop(local, Standby ? "standby" : "ordered");
        }
    }

    private bool Wanted(Group declared, LocalGroup local) =>
        !declared.Disabled && !Standby && !node.IsWitness(node.Self) && Obstacles.Allows(declared, node.Name(node.Self))
        && local.Eligibility.State != EligibilityState.Faulted
        && (local.FailCount < local.Threshold || RetryIsDue(declared, local))
        && declared.Constraints.All(constraint => !node.Order.Requires(declared, constraint) || Stands(constraint, running: !local.Idle));

    private bool AnotherStartsFirst(Group declared) => declared.Constraints.Where(GroupOrder.IsOptional).Any(constraint =>
        groups.Get(constraint.Group) is { State: GroupState.Starting, LeftRunning: false }
        || (node.Group(constraint.Group) is { OnEveryMember: false }
            && RunsElsewhere(constraint.Group, orStarts: true) && !RunsElsewhere(constraint.Group, orStarts: false)));

    /// <summary>
    /// Not while it serves on another member: a clone that starts attracts the groups that need it. A promotable clone serves only once
    /// it has a primary, and the failed copy may be the only current one.
    /// </summary>
    private bool RetryIsDue(Group declared, LocalGroup local)
    {
        if (!local.Idle || local.FailCount == Obstacles.StoppedByFailure || ServesElsewhere(declared))
            return false;
        var due = local.FailedAt + Backoff.Delay(declared, local.FailCount);
        if (due > node.Now)
            NextDeadline = Instant.Min(NextDeadline, due);
        return due <= node.Now;
    }

    private bool ServesElsewhere(Group declared) => RunsElsewhere(declared.Name, orStarts: false)
        && ReplicatedDisk.RoleGroupsOf(node.Topology, declared.Resources)
            .All(role => node.Group(role) is { Disabled: true } || RunsElsewhere(role, orStarts: true));

    /// <param name="running">The clone runs already: it goes on while the other group starts an appended or restarted resource.</param>
    private bool Stands(GroupConstraint constraint, bool running)
    {
        if (Runs(groups.Get(constraint.Group).State, running))
            return true;
        return constraint.Kind != ConstraintKind.With && node.Group(constraint.Group) is not { OnEveryMember: true }
            && RunsElsewhere(constraint.Group, running);
    }

    private static bool Runs(GroupState? state, bool orStarts) =>
        state == GroupState.Started || (orStarts && state == GroupState.Starting);

    private bool RunsElsewhere(string group, bool orStarts)
    {
        foreach (var other in node.Up)
        {
            if (Runs(node.Peer(other).WordOf(group)?.State, orStarts))
                return true;
        }

        return false;
    }
}
