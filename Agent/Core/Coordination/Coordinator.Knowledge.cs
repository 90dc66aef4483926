using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>What the coordinator knows of the members of its view.</summary>
internal sealed partial class Coordinator
{
    /// <summary>Who of the view runs the group, whose word is still missing, and whether a start or stop is under way.</summary>
    private Standing Survey(Group group)
    {
        if (!_desks.TryGetValue(group.Name, out var desk))
            _desks.Add(group.Name, desk = new Desk { AskedAtSequence = _askedAtSequence });
        var standing = new Standing(group);
        foreach (var member in views.Accepted.Members)
        {
            if (member != node.Self && node.Peer(member).EchoedSequence < desk.ReportDueAt(member))
            {
                standing.Silent = standing.Silent.With(member);
                continue;
            }

            var state = StateAt(member, group.Name);
            if (state is GroupState.Stopped or GroupState.Failed)
                continue;
            standing.Running = standing.Running.With(member);
            standing.Settling |= state is GroupState.Stopping or GroupState.Starting;
            if (state == GroupState.Started)
                standing.StartedAt = standing.StartedAt.With(member);
            if (state is GroupState.Stopping or GroupState.Blocked)
                standing.Leaving = standing.Leaving.With(member);
        }

        NoteRunners(desk, standing.Running);
        return standing;
    }

    /// <summary>
    /// The members whose reports a new order outdates. Any other has reported the group stopped in this view and has had no order to start
    /// it since, so the coordinator need not reach it. Only a service can appear on a candidate without an order.
    /// </summary>
    private NodeSet Concerned(Group group, NodeSet runners, int formerTarget, int target)
    {
        var concerned = runners;
        var outlivesLease = StopProof.OutlivesLease(node, group);
        foreach (var member in views.Accepted.Members)
        {
            if (member == formerTarget || member == target || !node.Quorum.Exclusive
                || (outlivesLease && Obstacles.IsCandidate(node.Topology, group, node.Name(member))))
                concerned = concerned.With(member);
        }

        return concerned;
    }

    /// <summary>Who says nothing of a group has it stopped, and has obeyed nothing.</summary>
    private GroupEntry WordAt(int member, string group) => member == node.Self ? local.Get(group).Word : node.Peer(member).WordOf(group) ?? default;

    private GroupState StateAt(int member, string group) => WordAt(member, group).State;

    private bool Obeyed(int target, string group, uint number) =>
        WordAt(target, group) is var word && (word.ObeyedTerm > _view.Term || (word.ObeyedTerm == _view.Term && word.ObeyedNumber >= number));

    /// <summary>All that run it have something that cannot be stopped, or must not be: nobody touches it.</summary>
    private Wait? Stuck(string group, NodeSet runners)
    {
        foreach (var runner in runners)
        {
            if (StateAt(runner, group) != GroupState.Blocked)
                return null;
        }

        var first = node.First(runners);
        var fenced = first == node.Self ? local.FenceMe : node.Peer(first).Last!.FenceMe;
        return new Wait(fenced ? "fencing" : "cleanup", node.Name(first));
    }

    /// <summary>A member has, or may have, what the group is to hold: under another name, or by an older revision.</summary>
    private Wait? HeldElsewhere(Group group, int target)
    {
        foreach (var other in node.Related(group.Name))
        {
            if ((other.Constraints.Any(c => c.Kind == ConstraintKind.Apart && c.Group == group.Name)
                    || group.Constraints.Any(c => c.Kind == ConstraintKind.Apart && c.Group == other.Name))
                && StateAt(target, other.Name) is not (GroupState.Stopped or GroupState.Failed))
                return new Wait("apart", other.Name);
            if (other.OnEveryMember && node.Order.Requires(group, other.Name) && StateAt(target, other.Name) != GroupState.Started)
                return new Wait("dependency", other.Name);
        }

        if (local.Holds(group))
            return new Wait("stop-elsewhere", node.Name(node.Self));
        foreach (var member in views.Accepted.Members.Without(node.Self))
        {
            var last = node.Peer(member).Last!;
            if (member == target && last.Revision <= node.Revision && !node.Composition.Same(last.Revision, node.Revision, group.Name))
                return new Wait("revision", node.Name(member));
            if (HeldAt(member, last).Conflict(group))
                return new Wait(last.Revision > node.Revision ? "revision" : "stop-elsewhere", node.Name(member));
        }

        return null;
    }

    private HeldIdentities HeldAt(int member, Heartbeat last)
    {
        if (_held.TryGetValue(member, out var held))
            return held;
        _held[member] = held = new HeldIdentities(node);
        foreach (var word in last.Groups)
        {
            if (word.State is not (GroupState.Stopped or GroupState.Failed))
                held.Add(word.Group, node.Composition.ResourcesOf(word));
        }

        return held;
    }

    private PlacementInput Look(Dictionary<string, Standing> standings)
    {
        var nodes = node.Topology.Nodes;
        var places = new int[nodes.Count];
        for (var i = 0; i < places.Length; i++)
            places[i] = node.Roster.IndexOf(nodes[i].Name);
        var picture = new PlacementInput(Facts(nodes, places), Facts(standings, places), node.Now);
        var several = false;
        foreach (var standing in standings.Values)
        {
            standing.Keeper = node.First(standing.Keepers);
            several |= standing.Running.Count > 1 && !standing.Group.OnEveryMember;
        }

        if (!several)
            return picture;

        // Several run one group, after a heal of two halves: the one that the plan prefers keeps it.
        foreach (var placement in Planner.Plan(picture with { Groups = [.. picture.Groups.Select(facts => facts with { Owner = -1 })] }))
        {
            var standing = standings[placement.Group.Declared.Name];
            if (placement.Target >= 0 && standing.Keepers.Contains(places[placement.Target]))
                standing.Keeper = places[placement.Target];
        }

        return picture with { Groups = [.. picture.Groups.Select(facts => facts with { Owner = Array.IndexOf(places, standings[facts.Declared.Name].Keeper) })] };
    }

    private NodeFacts[] Facts(IReadOnlyList<Node> declared, int[] places)
    {
        var facts = new NodeFacts[places.Length];
        for (var i = 0; i < facts.Length; i++)
            facts[i] = Facts(declared[i], places[i]);
        return facts;
    }

    private GroupFacts[] Facts(Dictionary<string, Standing> standings, int[] places)
    {
        var groups = node.Topology.Groups;
        var facts = new GroupFacts[groups.Count];
        for (var i = 0; i < facts.Length; i++)
            facts[i] = Facts(groups[i], standings[groups[i].Name], places);
        return facts;
    }

    private GroupFacts Facts(Group group, Standing standing, int[] places)
    {
        var failures = new int[places.Length];
        var candidates = new CandidateFacts[places.Length];
        var desk = _desks[group.Name];
        for (var i = 0; i < failures.Length; i++)
        {
            var word = views.Accepted.Members.Contains(places[i]) ? WordAt(places[i], group.Name) : default;
            failures[i] = word.FailCount;
            candidates[i] = desk.Follow(places[i], word, node.Now);
        }

        var runner = node.First(standing.Keepers);
        var started = NodeSet.None;
        for (var i = 0; i < places.Length; i++)
            started = standing.Running.Contains(places[i]) ? started.With(i) : started;
        return new GroupFacts(group, group.Failback ?? node.Topology.Failback)
        {
            Owner = Array.IndexOf(places, runner),
            OwnerIsRetry = runner >= 0 && desk.Retried == (runner, WordAt(runner, group.Name).FailCount),
            StopsElsewhere = standing.Keepers != standing.Running,
            BarredByCopies = BarredByCopies(standing, places),
            Candidates = candidates,
            Best = desk.Best,
            Running = started,
            MoveTarget = Moves.TargetOf(group.Name) is >= 0 and var wish ? Array.IndexOf(places, wish) : -1,
            FailCounts = failures,
        };
    }

    private NodeFacts Facts(Node declared, int index)
    {
        var member = views.Accepted.Members.Contains(index);
        var self = index == node.Self;
        return new NodeFacts(declared.Name, declared.Priority)
        {
            Member = member,
            MemberSince = self ? node.Started : member ? node.Peer(index).UpSince : Instant.Never,
            Director = declared.Roles.Contains(NodeRole.Director),
            Witness = node.IsWitness(index),
            Standby = declared.Standby || (self ? node.Standby : member && node.Peer(index).Last!.Standby),
            Maintenance = declared.Maintenance,
            PingScore = member ? _pings.Of(index) : 0,
        };
    }

    /// <summary>How one group stands in the view. Nodes are indexes of the roster.</summary>
    private sealed class Standing(Group group)
    {
        public Group Group { get; } = group;

        public GroupPlan? Placement { get; set; }

        public NodeSet Running { get; set; }

        public NodeSet StartedAt { get; set; }

        /// <summary>Runners that are stopping it, or are blocked.</summary>
        public NodeSet Leaving { get; set; }

        /// <summary>The runners of which one may keep it: a copy that works is not given up for one that is on its way out.</summary>
        public NodeSet Keepers => Leaving == Running ? Running : Running - Leaving;

        /// <summary>Members whose word is missing.</summary>
        public NodeSet Silent { get; set; }

        /// <summary>A start or stop is under way.</summary>
        public bool Settling { get; set; }

        /// <summary>Of those who run it the one that goes on; -1: nobody runs it.</summary>
        public int Keeper { get; set; } = -1;

        public int Target { get; set; } = -1;

        /// <summary>Nothing rules out who runs it: another place is only better.</summary>
        public bool MayStay { get; set; }

        /// <summary>It has to stop because a group that it needs does, directly or through others.</summary>
        public bool LosesDependency { get; set; }

        /// <summary>It runs where it is to run.</summary>
        public bool Started => Keeper >= 0 && Keeper == Target && !LosesDependency && StartedAt.Contains(Keeper);

        /// <summary>Nothing is known of its going away: groups that need it may go on.</summary>
        public bool Stands => !Silent.IsEmpty || (Keeper >= 0 && Keeper == Target && !LosesDependency);
    }
}
