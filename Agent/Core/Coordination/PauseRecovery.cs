using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Keeps the groups where they were while the nodes return from a pause of the network. It only ever delays a move.</summary>
internal sealed class PauseRecovery(
    StepContext step, ClusterConfig cluster, MemberReports members, Latecomers latecomers, FormerOwners formerOwners, WakeUp wakeUp)
{
    /// <summary>Before a start on another node, the former owner gets two keepalives to return too. Null: no wait.</summary>
    public Wait? AwaitFormerOwner(GroupInView group)
    {
        var former = formerOwners.Of(group.Name);
        if (former < 0 || !MayBeLate(former, group.Plan))
            return null;
        // A VIP that moved now would take the services that follow it along.
        if (latecomers.Awaited.Contains(former) && IsFollowedByHeldService(group.Name))
            return new Wait(WaitReason.Reports, cluster.Name(former));
        var contactAt = formerOwners.OwnedBeforePause(former, group.Name) ? ContactReturnedAt() : Instant.Past;
        var until = Instant.Max(contactAt, LinkReturnedAt(group, former)) + (2 * cluster.Keepalive);
        if (until > step.Now)
            until = formerOwners.Await(group.Name, until);
        if (until <= step.Now)
            return null;
        wakeUp.By(until);
        return new Wait(WaitReason.Reports, cluster.Name(former));
    }

    /// <summary>Whether a running group stays for now, because only the pause's after-effects may speak against its owner.</summary>
    public bool Spares(GroupInView group, GroupDependencies dependencies)
    {
        if (!latecomers.IsRecovering || group.Running.Count > 1 || !formerOwners.OwnedBeforePause(group.Owner, group.Name))
            return false;
        if (group.Plan.Group.Owner < 0 || IsMovedByOperator(group.Plan.Group))
            return false;
        return group.Plan.Candidates[group.Plan.Group.Owner].Obstacles.All(MayPass) && dependencies.NeededBy(group).TrueForAll(MayReturn);
    }

    private bool MayBeLate(int former, GroupPlan plan)
    {
        if (plan.Group.FormerOwner < 0)
            return false;
        if (!members.All.Contains(former))
            return latecomers.Awaited.Contains(former);
        var obstacles = plan.Candidates[plan.Group.FormerOwner].Obstacles;
        return obstacles.Count > 0 && obstacles.All(obstacle => MayPass(obstacle) || obstacle.Kind == ObstacleKind.Failed);
    }

    private bool IsFollowedByHeldService(string group) => GroupServices.StoppingWith(group, cluster.Topology)
        .Any(other => other.Name != group && !other.OnEveryMember && HoldLimits.IsProofAwaited(cluster.Topology, other));

    private static bool IsMovedByOperator(GroupFacts facts) => facts.MoveTarget >= 0 && facts.MoveTarget != facts.Owner;

    private static bool MayPass(Obstacle obstacle) => obstacle.Kind is ObstacleKind.Condition or ObstacleKind.Host or ObstacleKind.PingLost
        or ObstacleKind.Followers or ObstacleKind.With or ObstacleKind.Apart or ObstacleKind.After;

    /// <summary>A needed service that starts anew must do so before the groups above it.</summary>
    private bool MayReturn(GroupInView needed)
    {
        if (!needed.Unreported.IsEmpty)
            return true;
        if (!GroupServices.AnyIn(needed.Declared))
            return needed.StartedOn.IsEmpty || formerOwners.OwnedBeforePause(needed.Owner, needed.Name);
        if (!needed.Running.IsEmpty)
            return needed.Leaving.IsEmpty && !needed.Restarting;
        return formerOwners.Of(needed.Name) is >= 0 and var former && latecomers.Awaited.Contains(former);
    }

    /// <summary>The first view can come before the first lease.</summary>
    private Instant ContactReturnedAt() => latecomers is { IsRecovering: true, HasContact: false } ? step.Now : latecomers.ReturnedAt;

    /// <summary>The target has only just regained a link that the former owner has lost too.</summary>
    private Instant LinkReturnedAt(GroupInView group, int former)
    {
        var report = members.ReportOf(former, group.Name);
        var isCommonLoss = members.All.Contains(former) && (report.LacksLink || report.State == GroupState.Failed)
            && members.ReportOf(group.Target, group.Name).LacksLink;
        return isCommonLoss ? step.Now : Instant.Past;
    }
}
