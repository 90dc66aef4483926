using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Explains orders; no decision depends on it. Every member remembers each group's last owner from the orders that it receives, because
/// the coordinator of a failover is often a new one.
/// </summary>
internal sealed class MoveCauses(NodeContext node, ViewAgreement views, LocalGroups local)
{
    private readonly Dictionary<string, LastOwner> _owners = new(StringComparer.Ordinal);
    private ImmutableArray<Order> _followed = [];

    /// <summary>On a member that does not coordinate.</summary>
    public void FollowOrders()
    {
        if (!views.Installed || node.Peer(views.Accepted.Id.Proposer).Last is not { } last || last.Orders == _followed)
            return;
        _followed = last.Orders;
        foreach (var order in last.Orders)
        {
            if (order.Target >= 0 && node.Group(order.Group) is { } group)
                Assigned(group, order.Target, cause: null);
        }
    }

    public void ForgetUndeclared()
    {
        foreach (var group in _owners.Keys.Where(group => node.Group(group) is null).ToList())
            _owners.Remove(group);
    }

    /// <summary>An order names the target, or the group runs there as planned.</summary>
    public void Assigned(Group group, int target, MoveCause? cause) =>
        _owners[group.Name] = new LastOwner(target, IncarnationOf(target), group) { CameBecause = cause };

    /// <summary>The start that follows a stop has the same cause, although the facts may have changed by then.</summary>
    /// <param name="running">The member that runs it; -1: none.</param>
    public void Revoked(Group group, int running, MoveCause cause)
    {
        if (running >= 0 && !(_owners.TryGetValue(group.Name, out var known) && known.Node == running))
            Assigned(group, running, cause: null);
        if (cause != MoveCause.Stopped && _owners.TryGetValue(group.Name, out var owner))
            _owners[group.Name] = owner with { LeavesBecause = cause };
    }

    /// <summary>The cause of the last order that named a target.</summary>
    public MoveCause? OfArrival(Group group) => _owners.TryGetValue(group.Name, out var owner) ? owner.CameBecause : null;

    /// <summary>Why the group leaves, or has left, its owner.</summary>
    /// <param name="running">The member that runs it; -1: none.</param>
    public MoveCause OfDeparture(GroupPlan placement, int running, bool losesDependency)
    {
        var group = placement.Group.Declared;
        var known = _owners.TryGetValue(group.Name, out var owner);
        if (running >= 0 && !(known && owner.Node == running))
            owner = new LastOwner(running, IncarnationOf(running), group);
        else if (!known)
            return MoveCause.FirstStart;
        if (node.Declared(owner.Node) is null)
            return MoveCause.Topology;
        var report = ReportOf(owner.Node, group);
        if (!views.Accepted.Members.Contains(owner.Node))
        {
            return report.State is GroupState.Stopped or GroupState.Failed && owner.LeavesBecause is { } before ? before
                : node.Peer(owner.Node).Last is { ShutDown: true } ? MoveCause.Standby
                : MoveCause.NodeLost;
        }

        if (owner.LeavesBecause is { } earlier && report.State != GroupState.Started)
            return earlier;
        if (running < 0 && owner.Incarnation != IncarnationOf(owner.Node) && report.State != GroupState.Failed)
            return MoveCause.NodeLost;
        return OfMember(placement, owner, report, losesDependency);
    }

    private MoveCause OfMember(GroupPlan placement, LastOwner owner, GroupEntry report, bool losesDependency)
    {
        var group = placement.Group.Declared;
        var at = node.Topology.Nodes.TakeWhile(declared => declared.Name != node.Name(owner.Node)).Count();
        if (report.State == GroupState.Failed
            || (report.State == GroupState.Stopping && placement.Group.At(at).FailedAt + node.Deadtime > node.Now))
            return MoveCause.ResourceFailed;
        if (placement.Candidates[at].Obstacles is [var obstacle, ..])
            return Of(obstacle);
        if (placement.Target >= 0 && placement.Target != at && placement.Candidates[placement.Target].Reason is var reason)
        {
            if (reason == "move")
                return MoveCause.Move;
            if (reason == "failback")
                return OfBetterNode(placement, owner, at);
        }

        return !RevisionHistory.SameRun(owner.Declared.Resources, group.Resources)
            || (owner.Node != node.Self && node.Peer(owner.Node).Last!.Revision > node.Revision) ? MoveCause.Topology
            : losesDependency ? MoveCause.Constraint
            : MoveCause.Stopped;
    }

    private static MoveCause OfBetterNode(GroupPlan placement, LastOwner owner, int at)
    {
        var (facts, target) = (placement.Group, placement.Target);
        var byWeight = facts.At(target).Eligibility.Weight - facts.At(at).Eligibility.Weight;
        return byWeight > 0 && placement.Candidates[target].Score - placement.Candidates[at].Score <= byWeight ? MoveCause.Condition
            : owner.Declared.Preferences.SequenceEqual(facts.Declared.Preferences) ? MoveCause.Failback
            : MoveCause.Topology;
    }

    private static MoveCause Of(Obstacle obstacle) => obstacle.Reason switch
    {
        "standby" => MoveCause.Standby,
        "condition" or "host" or "ping-lost" or "promotion-score" => MoveCause.Condition,
        "failed" or "stopped-by-failure" => MoveCause.ResourceFailed,
        "with" or "apart" or "after" or "followers" => MoveCause.Constraint,
        "copy-elsewhere" => MoveCause.Duplicate,
        _ => MoveCause.Topology,
    };

    private GroupEntry ReportOf(int other, Group group) =>
        other == node.Self ? local.Get(group.Name).Word : node.Peer(other).WordOf(group.Name) ?? default;

    private ulong IncarnationOf(int other) => other == node.Self ? node.Incarnation : node.Peer(other).Life;

    /// <param name="Declared">The group when it was assigned.</param>
    private readonly record struct LastOwner(int Node, ulong Incarnation, Group Declared)
    {
        public MoveCause? CameBecause { get; init; }

        public MoveCause? LeavesBecause { get; init; }
    }
}
