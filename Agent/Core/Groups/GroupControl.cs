using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// Starts, restarts and stops this node's groups: each transition of <see cref="LocalGroup"/> with its effect and event.
/// </summary>
internal sealed class GroupControl(StepContext step, ClusterConfig cluster, PeerTable peers, LocalGroups groups, GroupProbes probes)
{
    private readonly string _node = cluster.Name(cluster.Self);

    /// <summary>False while another group here holds one of its resources, or the heartbeat has no room for it.</summary>
    public bool TryStart(LocalGroup group, Group declared, Instant leaseEnd)
    {
        if (groups.Conflicts(declared) || (group.Idle && groups.Running >= HeartbeatCodec.MaxGroups))
            return false;
        probes.AdoptCopies(group);
        var start = group.BeginStart(declared.Resources, leaseEnd, step.Now);
        if (start.Change is GroupChange.Start && declared.Notify?.Where(hook => hook.RunsOn(_node)).Max(hook => hook.WaitMs) is { } wait)
            (start, group.RanAwaitedHooks) = (start with { HookWait = TimeSpan.FromMilliseconds(wait) }, true);
        groups.Acquired(group);
        step.Emit(EventKind.GroupStarting, EventSeverity.Info, ("group", group.Name));
        Issue(start);
        return true;
    }

    /// <summary>Stops the resources from this one on, and starts them again.</summary>
    public void Restart(LocalGroup group, string resource, bool passesOn)
    {
        step.Emit(EventKind.GroupInterrupted, EventSeverity.Debug, ("group", group.Name), ("resource", resource));
        Issue(group.BeginRestart(resource, passesOn, step.Now));
    }

    /// <summary>Stops the resources beyond so many, and starts those of the others that do not run.</summary>
    public void Resize(LocalGroup group, int count) => Issue(group.BeginResize(count, step.Now));

    public void Edit(LocalGroup group, VipEdit edit) => Issue(group.BeginVipEdit(edit, step.Now));

    /// <summary>Tries the stop that blocks the group again, and no more than that stop.</summary>
    public void Unblock(LocalGroup group, StopReason reason)
    {
        if (group.Phase is GroupPhase.Blocked { Part: BlockedPart.End })
            Resize(group, group.KeptCount);
        else
            Stop(group, reason);
    }

    /// <summary>Also interrupts a start, and retries a blocked stop. The groups here that need this one stop first.</summary>
    public void Stop(LocalGroup group, StopReason reason)
    {
        if (group.State == GroupState.Stopping)
            return;
        if (group.Phase is GroupPhase.AwaitingMigration)
        {
            CancelMigration(group);
            return;
        }

        group.BeginStop(reason, step.Now);
        step.Changed = true;
        step.Emit(EventKind.GroupStopping, reason == StopReason.Ordered ? EventSeverity.Info : EventSeverity.Warning,
            ("group", group.Name), ("reason", reason.Code()));
        foreach (var other in group.OutlivesLease ? groups.All : [])
        {
            if (!other.Idle && groups.Needs(other, group))
                Stop(other, reason);
        }

        IssueStops();
    }

    /// <summary>False if there was nothing to stop.</summary>
    public bool StopAll(StopReason reason)
    {
        var any = false;
        foreach (var group in groups.All)
        {
            if ((group.State != GroupState.Starting && !group.IsLive) || groups.IsLeftAlone(group))
                continue;
            var outlastsLease = !group.NeedsLease || group.Hold is not null;
            if (outlastsLease && reason is StopReason.LeaseLost or StopReason.FilterExpired or StopReason.Excluded)
                continue;
            Stop(group, reason);
            any = true;
        }

        return any;
    }

    /// <summary>One more try, by an agent that will not be there for a cleanup. A group that waits for fencing keeps waiting.</summary>
    public void StopBlocked(StopReason reason)
    {
        foreach (var group in groups.All)
        {
            if (group is { State: GroupState.Blocked, Failures.FenceMe: false } && !groups.IsLeftAlone(group))
                Stop(group, reason);
        }
    }

    /// <summary>On the target of a migration: destroys the paused copy.</summary>
    public void CancelMigration(LocalGroup group)
    {
        step.Effects.Add(group.Migration.Discard());
        step.Changed = true;
        group.CancelMigration();
        groups.InvalidateConflicts();
        groups.RemoveIfUndeclared(group);
        IssueStops();
    }

    /// <summary>Hands the driver each deferred stop whose dependents have stopped or are blocked.</summary>
    public void IssueStops()
    {
        foreach (var group in groups.All)
        {
            if (group.Phase is not GroupPhase.Stopping { Deferred: { } reason }
                || groups.All.Any(other => !other.Idle && other.State != GroupState.Blocked && groups.Needs(other, group)))
                continue;
            group.IssueStop();
            step.Effects.Add(new StopGroup(group.Name, group.Attempt, reason.Code())
            {
                KeepsConnections = reason == StopReason.Ordered && FailsEverywhere(group),
            });
        }
    }

    /// <summary>A condition rules this node out, no peer can take over, and no service stops with the VIPs.</summary>
    private bool FailsEverywhere(LocalGroup group)
    {
        if (group.Eligibility.State != EligibilityState.Faulted || cluster.Group(group.Name) is not { } declared
            || !SharedFault.MayPass(declared))
            return false;
        foreach (var other in peers.Up)
        {
            if (Candidacy.IsCandidate(cluster.Topology, declared, cluster.Name(other)) && peers[other].Last is { Standby: false }
                && cluster.Declared(other) is { Standby: false }
                && peers[other].ReportOf(group.Name) is not { Eligibility.RulesOut: true })
                return false;
        }

        return true;
    }

    private void Issue(ChangeGroup change)
    {
        step.Changed = true;
        step.Effects.Add(change);
    }
}
