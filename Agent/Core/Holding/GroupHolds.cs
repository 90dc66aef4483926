using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Holding;

/// <summary>
/// When the lease ends, a service that no other node may start without proof keeps running for a bounded time, without its VIPs. To the
/// peers that is a slow stop. See "Holding services" in docs/dev/protocol.md.
/// </summary>
internal sealed class GroupHolds(
    StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, ViewAgreement views, LocalGroups groups, GroupControl control,
    HeldDatabases databases)
{
    private TimeSpan _watchdog;
    private long _revision;

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>
    /// VIPs return only in a later view, and after a short pause no other reason for one arises. Of several holders only one proposes.
    /// </summary>
    public bool WantsNewView => groups.AnyIsHeld && groups.All.Any(group => group.AwaitsViewAfter(views.Accepted.Id.Term))
        && views.Installed && cluster.Best(PeersThatAwaitOrders().With(cluster.Self)) == cluster.Self;

    /// <summary>Holds what may be held. The caller stops the rest.</summary>
    /// <param name="leaseEnd">A hold counts from there, so an agent that has hung gets no more time.</param>
    public void Begin(StopReason reason, Instant leaseEnd, TimeSpan watchdog)
    {
        _watchdog = watchdog;
        var since = Instant.Min(step.Now, leaseEnd);
        var holds = groups.All.Where(group => group.Hold is null).Select(group => (group, Until: since + LengthFor(group))).ToList();
        foreach (var (group, until) in holds.Where(hold => hold.Until > step.Now))
        {
            group.BeginHold(new GroupHold(reason, since, until, views.Accepted.Id.Term), step.Now);
            step.Changed = true;
            step.Emit(EventKind.GroupHeld, EventSeverity.Warning, ("group", group.Name), ("remainingMs", EventField.Ms(until - step.Now)));
            step.Effects.Add(new HoldGroup(group.Name, group.Attempt));
        }
    }

    public void Advance(bool hasLease)
    {
        NextDeadline = Instant.Never;
        foreach (var group in groups.All)
        {
            if (_revision != cluster.Revision && group.Hold is { } earlier)
                group.Hold = earlier with { Until = Instant.Min(earlier.Until, earlier.Since + LengthFor(group)) };
            if (group.Hold is { } hold)
                Advance(group, hold, hasLease);
        }

        _revision = cluster.Revision;
    }

    private void Advance(LocalGroup group, GroupHold hold, bool hasLease)
    {
        if (hold.Until <= step.Now || IsReplaced(group, hold))
        {
            control.Stop(group, hold.Reason);
        }
        else if (hasLease && group.Phase is GroupPhase.Running)
        {
            group.Hold = null;
            step.Effects.Add(new ResumeMonitors(group.Name));
        }
        else
        {
            NextDeadline = Instant.Min(NextDeadline, hold.Until);
        }
    }

    /// <summary>A copy stops with its primary role, because only its stop ends a demotion or promotion that hangs.</summary>
    private TimeSpan LengthFor(LocalGroup group) => ReplicatedDisk.RoleGroupsOf(cluster.Topology, group.Resources)
        .Select(groups.Get).Where(role => !role.Idle).Append(group).Min(OwnLength);

    private TimeSpan OwnLength(LocalGroup group)
    {
        if (cluster.Group(group.Name) is not { Disabled: false } declared || (group.Hold is null && !IsFullyStarted(group)))
            return TimeSpan.Zero;
        // The routes of a clone would need an order to return, and clones take none.
        if (declared.OnEveryMember && (group.HasNetwork || !databases.MayHold(declared)))
            return TimeSpan.Zero;
        return HoldLimits.Of(cluster.Topology, declared, cluster.Name(cluster.Self), _watchdog, databases.IsSynchronous).Length;
    }

    private bool IsFullyStarted(LocalGroup group) =>
        (group.Phase is GroupPhase.Running || group.ResumesFromHold)
        && group is { NeedsLease: true, DeferredEdit: null, DeferredRestart: null, Established.FailedAppend: null }
        && group.Migration.State == MigrationState.None && !groups.IsIncomplete(group) && !groups.IsLeftAlone(group);

    /// <summary>Somebody took this node for off, as after a false confirmation. A peer that is heard only one way can tell too.</summary>
    private bool IsReplaced(LocalGroup group, GroupHold hold)
    {
        foreach (var other in cluster.Nodes.Without(cluster.Self))
        {
            if (peers[other] is not { Last: { } last } peer || peer.ReceivedAt < hold.Since)
                continue;
            if (last.Fenced.Any(entry => entry.Off && entry.Node == cluster.Self && entry.Incarnation == self.Incarnation))
                return true;
            if (group.Declared is { OnEveryMember: false } && peer.ReportOf(group.Name) is { Idle: false })
                return true;
        }

        return false;
    }

    private NodeSet PeersThatAwaitOrders()
    {
        var waiting = NodeSet.None;
        foreach (var other in views.Accepted.Members & peers.Up)
            waiting = peers[other].Last!.Groups.Any(AwaitsOrder) ? waiting.With(other) : waiting;
        return waiting;
    }

    private bool AwaitsOrder(GroupEntry report) => report.IsLeftRunning && cluster.Group(report.Group) is { OnEveryMember: false };
}
