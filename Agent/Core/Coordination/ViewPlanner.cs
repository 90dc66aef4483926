using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Turns the members' reports into the input of <see cref="Planner"/>, and its plan into each group's target. The planner knows nodes by
/// their position in the topology, and the rest of the core by their index in the roster.
/// </summary>
internal sealed class ViewPlanner(
    StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, MemberReports members, Moves moves, Latecomers latecomers,
    FormerOwners formerOwners, WakeUp wakeUp)
{
    private readonly PingScores _pings = new(step, cluster, self, peers);
    private PlacementInput? _planned;
    private IReadOnlyList<GroupPlan> _plan = [];
    private Instant _planExpiresAt;

    /// <summary>Also chooses each group's owner.</summary>
    public PlacementInput InputFor(Dictionary<string, GroupInView> groups, CopyCheck copies)
    {
        moves.CancelOutside(members.All | latecomers.Awaited);
        _pings.Update(members.All, formerOwners.Returning);
        wakeUp.By(_pings.SteadyAt);
        var (nodes, declared) = (cluster.Topology.Nodes, cluster.Topology.Groups);
        var (indexes, nodeFacts, groupFacts) = (new int[nodes.Count], new NodeFacts[nodes.Count], new GroupFacts[declared.Count]);
        for (var i = 0; i < indexes.Length; i++)
        {
            indexes[i] = cluster.Roster.IndexOf(nodes[i].Name);
            nodeFacts[i] = FactsOf(nodes[i], indexes[i]);
        }

        var duplicates = false;
        for (var i = 0; i < groupFacts.Length; i++)
        {
            var group = groups[declared[i].Name];
            group.Owner = cluster.Best(group.PossibleOwners);
            groupFacts[i] = FactsOf(group, indexes, copies.Barred(group, indexes));
            duplicates |= group.Running.Count > 1 && !group.Declared.OnEveryMember;
        }

        var input = new PlacementInput(nodeFacts, groupFacts, step.Now);
        return duplicates ? ChooseOwners(input, groups, indexes) : input;
    }

    /// <summary>Sets each group's target. The last plan is reused while its input is the same and none of its delays has ended.</summary>
    public IReadOnlyList<GroupPlan> Plan(PlacementInput input, Dictionary<string, GroupInView> groups)
    {
        if (_planned is null || !_planned.SameFacts(input) || step.Now >= _planExpiresAt)
        {
            (_planned, _plan, _planExpiresAt) = (input, Planner.Plan(input), Instant.Never);
            foreach (var plan in _plan)
                _planExpiresAt = Instant.Min(_planExpiresAt, plan.ExpiresAt);
        }

        wakeUp.By(_planExpiresAt);
        foreach (var plan in _plan)
        {
            var group = groups[plan.Group.Declared.Name];
            group.SetPlan(plan, plan.Target < 0 ? -1 : cluster.Roster.IndexOf(input.Nodes[plan.Target].Name));
            group.History.NoteBest(plan.Best, step.Now);
            wakeUp.By(group.History.FollowOwner(plan, input));
            if (YieldsDespitePin(plan))
                moves.Request(group.Name, -1);
        }

        return _plan;
    }

    /// <summary>The pin would take the group back to a node that clients did not reach, without proof of a repair.</summary>
    private static bool YieldsDespitePin(GroupPlan plan) => plan.Group.MoveTarget is >= 0 and var pinned
        && plan.Group.Running.Contains(pinned) && plan.Candidates[pinned].Obstacles is [{ Kind: ObstacleKind.Host }];

    /// <summary>
    /// After two halves have merged, several members may run a group. It stays on the one that a fresh plan prefers, unless clients could
    /// not reach that one during the split.
    /// </summary>
    private PlacementInput ChooseOwners(PlacementInput input, Dictionary<string, GroupInView> groups, int[] indexes)
    {
        foreach (var plan in Planner.Plan(input with { Groups = [.. input.Groups.Select(facts => facts with { Owner = -1 })] }))
        {
            var group = groups[plan.Group.Declared.Name];
            if (plan.Target >= 0 && group.PossibleOwners.Contains(indexes[plan.Target]))
                group.Owner = indexes[plan.Target];
            var reached = ReachedOwners(group);
            if (!reached.IsEmpty && !reached.Contains(group.Owner))
                group.Owner = cluster.Best(reached);
        }

        return input with
        {
            Groups = [.. input.Groups.Select(facts => facts with { Owner = Array.IndexOf(indexes, groups[facts.Declared.Name].Owner) })],
        };
    }

    private NodeSet ReachedOwners(GroupInView group)
    {
        var reached = NodeSet.None;
        foreach (var member in group.PossibleOwners & group.StartedOn)
        {
            if (!members.ReportOf(member, group.Name).LacksLink)
                reached = reached.With(member);
        }

        return reached;
    }

    private GroupFacts FactsOf(GroupInView group, int[] indexes, NodeSet barredByCopies)
    {
        var (failures, candidates, running) = (new int[indexes.Length], new CandidateFacts[indexes.Length], NodeSet.None);
        var (started, behind) = (NodeSet.None, NodeSet.None);
        for (var i = 0; i < indexes.Length; i++)
        {
            var report = members.All.Contains(indexes[i]) ? members.ReportOf(indexes[i], group.Name) : default;
            failures[i] = report.FailCount;
            candidates[i] = group.History.NoteReport(indexes[i], report, step.Now);
            running = group.Running.Contains(indexes[i]) ? running.With(i) : running;
            started = group.StartedOn.Contains(indexes[i]) ? started.With(i) : started;
            behind = (group.Behind - group.Running).Contains(indexes[i]) ? behind.With(i) : behind;
        }

        return new GroupFacts(group.Declared, group.Declared.Failback ?? cluster.Topology.Failback)
        {
            Owner = Array.IndexOf(indexes, group.Owner),
            LastOwner = group.History.LastOwner(group.Declared),
            FormerOwner = formerOwners.Of(group.Name) is >= 0 and var former ? Array.IndexOf(indexes, former) : -1,
            OwnerIsRetry = group.Owner >= 0 && group.History.IsRetry(group.Owner, members.ReportOf(group.Owner, group.Name).FailCount),
            StopsElsewhere = group.PossibleOwners != group.Running,
            AwaitsOperator = group.AwaitsOperator,
            BarredByCopies = barredByCopies,
            Behind = behind,
            Candidates = candidates,
            Best = group.History.Best,
            Running = running,
            NotServing = group.Declared.Resources is [PrimaryResource { OnEveryMember: true }, ..] ? running - started : NodeSet.None,
            MoveTarget = moves.TargetOf(group.Name) is >= 0 and var target ? Array.IndexOf(indexes, target) : -1,
            FailCounts = failures,
        };
    }

    private NodeFacts FactsOf(Node declared, int index)
    {
        var (isMember, isSelf) = (members.All.Contains(index), index == cluster.Self);
        return new NodeFacts(declared.Name, declared.Priority)
        {
            Member = isMember,
            MemberSince = isSelf ? self.Started : isMember ? peers[index].UpSince : Instant.Never,
            Director = declared.Roles.Contains(NodeRole.Director),
            Witness = cluster.IsWitness(index),
            Standby = declared.Standby || (isSelf ? self.Standby : isMember && peers[index].Last!.Standby),
            Maintenance = declared.Maintenance,
            PingScore = isMember ? _pings.Of(index) : 0,
        };
    }
}
