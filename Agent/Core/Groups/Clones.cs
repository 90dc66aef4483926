using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Clones run on every member, so they need no orders: each member starts its own while it has a lease.</summary>
internal sealed class Clones(
    StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, LocalGroups groups, GroupControl control)
{
    private readonly Anycast _anycast = new(step, cluster, self, peers);

    /// <summary>By group: until when the clones that give way to it stay stopped. It may only be restarting.</summary>
    private readonly Dictionary<string, Instant> _roomUntil = new(StringComparer.Ordinal);

    /// <summary>Their last reports count until the view or the lease ends, because a pause silences the peers one by one.</summary>
    private NodeSet _silentMembers;

    /// <summary>When a clone that runs nowhere is tried again.</summary>
    public Instant NextDeadline { get; private set; } = Instant.Never;

    private bool Standby => self.Standby || cluster.Declared(cluster.Self) is { Standby: true };

    /// <param name="isRecovering">The network has just paused, so a failed condition or a missing group may be about to return.</param>
    /// <param name="silentMembers">See <see cref="_silentMembers"/>.</param>
    public void Advance(Instant leaseEnd, bool isRecovering, NodeSet silentMembers)
    {
        _silentMembers = silentMembers;
        NextDeadline = Instant.Never;
        if (cluster.Maintenance)
            return;
        foreach (var declared in cluster.Order.Clones)
        {
            if (declared.Unmanaged == true)
                continue;
            var local = groups.Get(declared.Name);
            var (isAnycast, hasLease) = (declared.IsActiveActive(), leaseEnd > step.Now);
            var isSpared = local.Hold is not null || (isRecovering && local.WasHeld);
            if (isSpared && !Standby && !declared.Disabled)
                continue;
            var wanted = (!isAnycast || Announces(declared, local, hasLease)) && Wanted(declared, local);
            var ready = local.Eligibility.State is EligibilityState.Eligible or EligibilityState.Settling;
            if (wanted && ready && (local.Idle || groups.IsIncomplete(local)) && (hasLease || isAnycast) && !AnotherStartsFirst(declared)
                && MakeRoom(declared.Name))
                control.TryStart(local, declared, leaseEnd);
            else if (!wanted && local.State == GroupState.Started && !(Standby && groups.IsNeeded(local)))
                control.Stop(local, Standby ? StopReason.Standby : StopReason.Ordered);
        }
    }

    /// <summary>The group is to start here. False until the clones that must be apart from it have stopped.</summary>
    public bool MakeRoom(string group)
    {
        var inTheWay = cluster.Order.GivingWay[group].Select(groups.Get).Where(clone => !clone.Idle).ToList();
        if (inTheWay.Count > 0)
            _roomUntil[group] = Instant.Never;
        inTheWay.FindAll(clone => clone.State != GroupState.Blocked).ForEach(clone => control.Stop(clone, StopReason.Ordered));
        return inTheWay.Count == 0;
    }

    private bool GivesWay(string clone, string group)
    {
        if (!cluster.Order.GivingWay[group].Contains(clone, StringComparer.Ordinal))
            return false;
        if (!groups.Get(group).Idle)
            _roomUntil[group] = Instant.Never;
        else if (!_roomUntil.TryGetValue(group, out var until) || until <= step.Now || RunsElsewhere(group, orStarts: true))
            _roomUntil.Remove(group);
        else
            NextDeadline = Instant.Min(NextDeadline, _roomUntil[group] = Instant.Min(until, step.Now + cluster.Deadtime));
        return _roomUntil.ContainsKey(group);
    }

    private bool Announces(Group declared, LocalGroup local, bool hasLease)
    {
        var runs = _anycast.ShouldRun(declared, local, hasLease, out var wakeAt);
        if (wakeAt > step.Now)
            NextDeadline = Instant.Min(NextDeadline, wakeAt);
        return runs;
    }

    private bool Wanted(Group declared, LocalGroup local) =>
        !declared.Disabled && !Standby && !cluster.IsWitness(cluster.Self) && Candidacy.Allows(declared, cluster.Name(cluster.Self))
        && local.Eligibility.State != EligibilityState.Faulted
        && (local.Failures.Count < local.Failures.Threshold || RetryIsDue(declared, local))
        && declared.Constraints.All(constraint => cluster.Order.Requires(declared, constraint)
            ? IsMet(constraint, running: !local.Idle)
            : !GivesWay(declared.Name, constraint.Group));

    private bool AnotherStartsFirst(Group declared) => declared.Constraints.Where(GroupOrder.IsOptional).Any(constraint =>
        groups.Get(constraint.Group).Phase is GroupPhase.Changing or GroupPhase.AwaitingMigration
        || (cluster.Group(constraint.Group) is { OnEveryMember: false }
            && RunsElsewhere(constraint.Group, orStarts: true) && !RunsElsewhere(constraint.Group, orStarts: false)));

    /// <summary>
    /// Not while it serves on another member: a clone that starts attracts the groups that need it. A promotable clone serves only once
    /// it has a primary, and the failed copy may be the only current one.
    /// </summary>
    private bool RetryIsDue(Group declared, LocalGroup local)
    {
        if (!local.Idle || local.Failures.StopsEverywhere || ServesElsewhere(declared))
            return false;
        var due = local.Failures.At + Backoff.Delay(declared, local.Failures.Count);
        if (due > step.Now)
            NextDeadline = Instant.Min(NextDeadline, due);
        return due <= step.Now;
    }

    private bool ServesElsewhere(Group declared) => RunsElsewhere(declared.Name, orStarts: false)
        && ReplicatedDisk.RoleGroupsOf(cluster.Topology, declared.Resources)
            .All(role => cluster.Group(role) is { Disabled: true } || RunsElsewhere(role, orStarts: true));

    /// <param name="running">The clone runs already, and continues while the other group starts an appended or restarted resource.</param>
    private bool IsMet(GroupConstraint constraint, bool running)
    {
        if (constraint.Restart == true
            && (groups.Get(constraint.Group).Restarting || peers.AnyReports(constraint.Group, report => report.Restarting)))
            return false;
        if (Runs(groups.Get(constraint.Group).State, running))
            return true;
        return constraint.Kind != ConstraintKind.With && cluster.Group(constraint.Group) is not { OnEveryMember: true }
            && RunsElsewhere(constraint.Group, running);
    }

    private static bool Runs(GroupState? state, bool orStarts) =>
        state == GroupState.Started || (orStarts && state == GroupState.Starting);

    private bool RunsElsewhere(string group, bool orStarts)
    {
        foreach (var other in peers.Up | _silentMembers)
        {
            if (Runs(peers[other].ReportOf(group)?.State, orStarts))
                return true;
        }

        return false;
    }
}
