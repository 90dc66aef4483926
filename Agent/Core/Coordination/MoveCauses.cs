using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Explains orders; no decision depends on it. Every member remembers each group's last owner from the orders that it receives, because
/// the coordinator of a failover is often a new one.
/// </summary>
internal sealed class MoveCauses(StepContext step, ClusterConfig cluster, PeerTable peers, ViewAgreement views, MemberReports members)
{
    private readonly Dictionary<string, LastOwner> _owners = new(StringComparer.Ordinal);
    private ImmutableArray<Order> _followed = [];

    /// <summary>On a member that does not coordinate.</summary>
    public void FollowOrders()
    {
        if (!views.Installed || peers[views.Accepted.Id.Proposer].Last is not { } last || last.Orders == _followed)
            return;
        _followed = last.Orders;
        foreach (var order in last.Orders)
        {
            if (order.Target >= 0 && cluster.Group(order.Group) is { } group)
                _owners[group.Name] = OwnerAt(order.Target, group);
        }
    }

    public void DropUndeclared()
    {
        foreach (var group in _owners.Keys.Where(group => cluster.Group(group) is null).ToList())
            _owners.Remove(group);
    }

    /// <summary>The cause of the order that has just been given; null if it changes nothing.</summary>
    public MoveCause? Record(GroupInView group)
    {
        var target = group.Order.Target;
        if (target < 0)
            return RecordStop(group);
        MoveCause? cause = !group.Running.Contains(target) ? OfDeparture(group)
            : group.Order.Kind == OrderKind.Start && group.StartedOn.Contains(target) ? MoveCause.Topology
            : group.StartedOn.Count > 1 ? MoveCause.Duplicate
            : null;
        _owners[group.Name] = OwnerAt(target, group.Declared) with { CameBecause = cause };
        return cause;
    }

    /// <summary>Null unless the group is moving, or waits.</summary>
    public MoveCause? Current(GroupInView group, Wait wait)
    {
        if (wait.IsNone && group.Started && group.Plan.Best == group.Plan.Target)
            _owners[group.Name] = OwnerAt(group.Owner, group.Declared); // earlier revisions explain no later move
        if (wait.IsNone || !group.Unreported.IsEmpty)
            return null;
        if (group.Order.Names(group.Target) && (wait.Reason is WaitReason.Start or WaitReason.Migration || group.Started))
            return _owners.GetValueOrDefault(group.Name).CameBecause;
        return group.Started ? null : OfDeparture(group);
    }

    private static MoveCause OfBetterNode(GroupPlan plan, LastOwner owner, int position)
    {
        var (facts, target) = (plan.Group, plan.Target);
        var byWeight = facts.At(target).Eligibility.Weight - facts.At(position).Eligibility.Weight;
        return byWeight > 0 && plan.Candidates[target].Score - plan.Candidates[position].Score <= byWeight ? MoveCause.Condition
            : owner.Declared.Preferences.SequenceEqual(facts.Declared.Preferences) ? MoveCause.Failback
            : MoveCause.Topology;
    }

    private static MoveCause Of(ObstacleKind obstacle) => obstacle switch
    {
        ObstacleKind.Standby => MoveCause.Standby,
        ObstacleKind.Condition or ObstacleKind.Host or ObstacleKind.PingLost or ObstacleKind.PromotionScore => MoveCause.Condition,
        ObstacleKind.Failed or ObstacleKind.StoppedByFailure => MoveCause.ResourceFailed,
        ObstacleKind.With or ObstacleKind.Apart or ObstacleKind.After or ObstacleKind.Followers => MoveCause.Constraint,
        ObstacleKind.CopyElsewhere => MoveCause.Duplicate,
        _ => MoveCause.Topology,
    };

    /// <summary>The start that follows a stop has the same cause, although the facts may have changed by then.</summary>
    private MoveCause? RecordStop(GroupInView group)
    {
        if (LastOwnerOf(group) is not { } owner)
            return null;
        var cause = OfDeparture(group);
        _owners[group.Name] = cause == MoveCause.Stopped ? owner : owner with { LeavesBecause = cause };
        return cause;
    }

    /// <summary>Why the group leaves, or has left, its owner.</summary>
    private MoveCause OfDeparture(GroupInView group)
    {
        if (LastOwnerOf(group) is not { } owner)
            return MoveCause.FirstStart;
        if (cluster.Declared(owner.Node) is null)
            return MoveCause.Topology;
        var report = members.ReportOf(owner.Node, group.Name);
        if (!members.All.Contains(owner.Node))
        {
            return report.Idle && owner.LeavesBecause is { } before ? before
                : peers[owner.Node].Last is { ShutDown: true } ? MoveCause.Standby
                : MoveCause.NodeLost;
        }

        if (owner.LeavesBecause is { } earlier && report.State != GroupState.Started)
            return earlier;
        if (group.Owner < 0 && owner.Incarnation != members.IncarnationOf(owner.Node) && report.State != GroupState.Failed)
            return MoveCause.NodeLost;
        return OfMember(group, owner, report.State);
    }

    private MoveCause OfMember(GroupInView group, LastOwner owner, GroupState state)
    {
        var (plan, position) = (group.Plan, cluster.Topology.Nodes.TakeWhile(node => node.Name != cluster.Name(owner.Node)).Count());
        if (state == GroupState.Failed || (state == GroupState.Stopping && plan.Group.At(position).FailedAt + cluster.Deadtime > step.Now))
            return MoveCause.ResourceFailed;
        if (plan.Candidates[position].Obstacles is [var obstacle, ..])
            return Of(obstacle.Kind);
        return (plan.Target >= 0 && plan.Target != position ? plan.Candidates[plan.Target].Reason : CandidateReason.Preferred) switch
        {
            CandidateReason.Move => MoveCause.Move,
            CandidateReason.Failback => OfBetterNode(plan, owner, position),
            _ when !RevisionHistory.SameRun(owner.Declared.Resources, group.Declared.Resources)
                || members.RevisionOf(owner.Node) > cluster.Revision => MoveCause.Topology,
            _ => group.LosesDependency ? MoveCause.Constraint : MoveCause.Stopped,
        };
    }

    private LastOwner? LastOwnerOf(GroupInView group) =>
        _owners.TryGetValue(group.Name, out var known) && (group.Owner < 0 || known.Node == group.Owner) ? known
        : group.Owner >= 0 ? OwnerAt(group.Owner, group.Declared)
        : null;

    private LastOwner OwnerAt(int node, Group declared) => new(node, members.IncarnationOf(node), declared);

    /// <param name="Declared">The group when it was assigned.</param>
    private readonly record struct LastOwner(int Node, ulong Incarnation, Group Declared)
    {
        public MoveCause? CameBecause { get; init; }

        public MoveCause? LeavesBecause { get; init; }
    }
}
