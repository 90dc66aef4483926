using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Fencing;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// The coordinator's work in its view: learn who runs what, adopt it, plan, and start a group elsewhere only when every node that might run
/// it is known to have stopped: it said so in this view, or it was fenced, or it is outside and nobody's promise to it is left.
/// </summary>
internal sealed partial class Coordinator(NodeContext node, ViewAgreement views, LeaseGrants support, LocalGroups local, Fencer fencing)
{
    private readonly Dictionary<string, Desk> _desks = new(StringComparer.Ordinal);
    private readonly PingScores _pings = new(node);
    private readonly StopProof _outsiders = new(node, views, support, fencing);
    private readonly Dictionary<string, (GroupPlan Placement, Wait Wait, PlacementReport Report)> _reports = new(StringComparer.Ordinal);

    /// <summary>What each member holds, indexed when a step first needs it.</summary>
    private readonly Dictionary<int, HeldIdentities> _held = [];
    private PlacementInput? _planned;
    private IReadOnlyList<GroupPlan> _plan = [];
    private Instant _planAgainAt;
    private ViewId _view = ViewId.None;
    private long _revision;

    /// <summary>For a group that is new: under an older view or revision, what it holds may have been ordered by another name.</summary>
    private ulong _askedAtSequence;

    /// <summary>What the heartbeat carries; empty when this node does not coordinate.</summary>
    public ImmutableArray<Order> Orders { get; private set; } = [];

    /// <summary>The plan with its reasons, in the order of the topology.</summary>
    public IReadOnlyList<PlacementReport> Placements { get; private set; } = [];

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>For a word of somebody: each packet may bring it.</summary>
    public bool Waits { get; private set; }

    public Moves Moves { get; } = new(node);

    public MoveCauses Causes { get; } = new(node, views, local);

    public void Work()
    {
        NextDeadline = Instant.Never;
        Moves.Hear();
        fencing.Work(views.Installed ? views.Accepted.Members : NodeSet.None);
        NextDeadline = fencing.NextDeadline;
        if (!views.Coordinates)
        {
            Causes.FollowOrders();
            LayDown();
            return;
        }

        if (_view != views.Accepted.Id)
        {
            _desks.Clear();
            _outsiders.Forget();
            Orders = [];
            _reports.Clear();
            (_view, _revision, _askedAtSequence) = (views.Accepted.Id, node.Revision, views.AcceptedAtSequence);
        }

        if (!views.Installed)
            return;
        _held.Clear();
        TakeBackOutdatedOrders();
        foreach (var move in Moves.Words)
        {
            if (!views.Accepted.Members.Contains(move.Target))
                Moves.Ask(move.Group, -1); // it does not return there by itself
        }

        _pings.Look(views.Accepted.Members);
        NextDeadline = Instant.Min(NextDeadline, _pings.SteadyAt);
        var standings = node.Topology.Groups.ToDictionary(group => group.Name, Survey, StringComparer.Ordinal);
        var picture = Look(standings);
        Carry(picture, standings);
    }

    private void Carry(PlacementInput picture, Dictionary<string, Standing> standings)
    {
        _outsiders.NextDeadline = Instant.Never;
        _outsiders.Forestall();
        FollowRisks();
        var plan = Plan(picture);
        foreach (var placement in plan)
        {
            NextDeadline = Instant.Min(NextDeadline, placement.LookAgainAt);
            var (standing, runner) = (standings[placement.Group.Declared.Name], placement.Group.Owner);
            standing.Target = placement.Target < 0 ? -1 : node.Roster.IndexOf(picture.Nodes[placement.Target].Name);
            if (_desks[standing.Group.Name] is var desk && desk.Best.Node != placement.Best)
                desk.Best = (placement.Best, node.Now);
            standing.Placement = placement;
            standing.MayStay = runner >= 0 && placement.Candidates[runner].Obstacles.Count == 0;
        }

        PassOnStops(standings);
        foreach (var placement in plan)
        {
            var group = placement.Group.Declared;
            var wait = group.OnEveryMember ? Wait.None : Decide(group, standings);
            Report(picture, placement, wait, CurrentCause(standings[group.Name], wait));
        }

        NextDeadline = Instant.Min(NextDeadline, Instant.Min(_outsiders.NextDeadline, fencing.NextDeadline));
        var placements = new PlacementReport[plan.Count];
        Waits = false;
        for (var i = 0; i < placements.Length; i++)
        {
            placements[i] = _reports[node.Topology.Groups[i].Name].Report;
            Waits |= placements[i].WaitingFor is not null;
        }

        Placements = placements;
        PublishOrders();
    }

    /// <summary>The plan of the last picture, while nothing in it has changed.</summary>
    private IReadOnlyList<GroupPlan> Plan(PlacementInput picture)
    {
        if (_planned is { } planned && planned.SameFacts(picture) && node.Now < _planAgainAt)
            return _plan;
        (_planned, _plan, _planAgainAt) = (picture, Planner.Plan(picture), Instant.Never);
        foreach (var placement in _plan)
            _planAgainAt = Instant.Min(_planAgainAt, placement.LookAgainAt);
        return _plan;
    }

    private void LayDown()
    {
        if (Orders.Length == 0 && Placements.Count == 0)
            return;
        Orders = [];
        Placements = [];
        _desks.Clear();
        _stuck.Clear();
        _view = ViewId.None;
        Waits = false;
    }

    /// <summary>An order means the group as the revision has it under which it was given.</summary>
    private void TakeBackOutdatedOrders()
    {
        if (_revision == node.Revision)
            return;
        foreach (var (group, desk) in _desks)
        {
            if (!node.Composition.Same(_revision, node.Revision, group))
                (desk.Given, desk.AskedAtSequence) = (false, node.Sent.Next);
        }

        (_revision, _askedAtSequence) = (node.Revision, node.Sent.Next);
        _reports.Clear();
    }

    /// <summary>Gives the order that follows, if one does; answers what is waited for.</summary>
    private Wait Decide(Group group, Dictionary<string, Standing> standings)
    {
        var (standing, desk) = (standings[group.Name], _desks[group.Name]);
        if (!standing.Silent.IsEmpty)
            return new Wait("reports", node.Name(node.First(standing.Silent)));
        if (MigrationUnderWay(group, desk, standing) is { } underWay)
            return underWay;
        var needed = Dependencies(group, standings);
        if (standing.Running.IsEmpty)
            return Place(group, desk, standings, needed);
        if (standing.Running.Count == 1 && node.Declared(standing.Keeper) is { Maintenance: true } && StateAt(standing.Keeper, group.Name) != GroupState.Starting)
            return new Wait("maintenance", node.Name(standing.Keeper));
        if (Stuck(group.Name, standing.Running) is { } stuck)
            return stuck;
        if (group.Unmanaged == true && standing.Running.Count == 1 && StateAt(standing.Keeper, group.Name) != GroupState.Starting)
            return Wait.None;

        var keeps = standing.Keeper == standing.Target && StateAt(standing.Keeper, group.Name) is GroupState.Started or GroupState.Starting
            && needed.TrueForAll(other => other.Stands);
        if (StaysForCopy(group, standing) is { } copy)
            return copy;
        if (!keeps && Dependent(group, standings) is { } dependent)
            return new Wait("dependents", dependent.Name);
        if (!keeps && WaitsWhileItRuns(group, standing) is { } outside)
            return outside;
        if (!keeps && Migrate(group, desk, standing, needed) is { } migration)
            return migration;
        if (keeps && Append(group, desk, standing) is { } appending)
            return appending;
        Give(group, desk, keeps ? standing.Keeper : -1, standing, starts: false);
        if (!keeps)
            return new Wait("stop-elsewhere", node.Name(node.First(standing.Running)));
        if (standing.Running.Count == 1 && !desk.Starts && Resume(group, desk, standing) is { } wait)
            return wait;
        if (standing.Running.Count > 1 && Stuck(group.Name, standing.Running.Without(standing.Keeper)) is { } beside)
            return beside;
        return standing.Running.Count == 1 && !standing.Settling ? Wait.None : new Wait("start", node.Name(standing.Keeper));
    }

    /// <summary>
    /// A group that is starting and was never ordered: an earlier life of the agent left its services running. Its addresses wait for all that any start
    /// of them waits for.
    /// </summary>
    private Wait? Resume(Group group, Desk desk, Standing standing)
    {
        if (WordAt(standing.Keeper, group.Name) is not { State: GroupState.Starting, ObeyedTerm: 0 } word)
            return null;
        if (word.Hash != desk.Holds(group))
            return new Wait("revision", node.Name(standing.Keeper));
        var wait = HeldElsewhere(group, standing.Keeper) ?? _outsiders.MayRun(group with { Resources = [.. group.Resources.Where(resource => resource.EndsWithLease)] });
        if (wait is null)
            Give(group, desk, standing.Keeper, standing, starts: true);
        return wait;
    }

    /// <summary>
    /// Clients lose nothing by a move that waits for a node outside while the group still answers. Who must leave does so when only time is waited for.
    /// </summary>
    private Wait? WaitsWhileItRuns(Group group, Standing standing) =>
        standing.Target >= 0 && standing.Running.Count == 1 && standing.StartedAt.Contains(standing.Keeper)
        && _outsiders.MayRun(group) is { } outside && (outside.For == "promises" || standing.MayStay)
            ? outside
            : null;

    /// <summary>Nobody of the view runs it.</summary>
    private Wait Place(Group group, Desk desk, Dictionary<string, Standing> standings, List<Standing> needed)
    {
        var standing = standings[group.Name];
        var target = standing.Target;
        if (target < 0)
        {
            if (!desk.Given || desk.Target >= 0)
                Give(group, desk, -1, standing, starts: false);
            if (group.Disabled || group.Unmanaged == true)
                return Wait.None;
            return StartingClone(group, standings) is { } clone ? new Wait("dependency", clone)
                : CopyInTheWay(group, -1) ?? new Wait("no-candidate");
        }

        if (desk.Given && desk.Starts && desk.Target == target && !Obeyed(target, group.Name, desk.Number))
            return new Wait("start", node.Name(target));
        if (desk.Given && desk.Target >= 0 && desk.Target != target)
        {
            // The old order may still be on its way: take it back, and hear that everyone knows.
            Give(group, desk, -1, standing, starts: false);
            return new Wait("reports", node.Name(desk.Target));
        }

        // An order that its target does not receive could not be taken back either.
        if (target != node.Self && node.Peer(target).EchoedSequence < desk.OrderedAtSequence)
            return new Wait("reports", node.Name(target));
        if (needed.Find(other => !other.Started) is { } first)
            return new Wait("dependency", first.Group.Name);
        if (HeldElsewhere(group, target) is { } wait)
            return wait;
        if (_outsiders.MayRun(group) is { } outside)
            return outside;
        if (StartsFirst(group, desk, target, standings) is { } earlier)
            return new Wait("dependency", earlier);
        var word = WordAt(target, group.Name);
        if (word.Eligibility.State == EligibilityState.Pending)
            return new Wait("conditions", node.Name(target));
        if (Unordered(group, desk, target) is { } unordered)
            return unordered;
        desk.Retried = word.FailCount >= Backoff.Threshold(group) ? (target, word.FailCount) : null;
        Give(group, desk, target, standing, starts: true);
        return new Wait("start", node.Name(target));
    }

    private void Give(Group group, Desk desk, int target, Standing standing, bool starts)
    {
        if (desk.Given && desk.Target == target && !starts)
            return;
        var runners = standing.Running;
        desk.Concerned = Concerned(group, runners, desk.Target, target);
        desk.Given = true;
        desk.Target = target;
        desk.Starts = starts;
        desk.Number++;
        desk.Probes = starts ? null : desk.Probes;
        desk.OrderedAtSequence = node.Sent.Next;
        node.Changed = true;
        var adopted = target >= 0 && runners.Contains(target);
        var cause = Explain(standing, target, starts);
        (string, string)[] data =
        [
            ("group", group.Name),
            ("target", node.Name(target)),
            ("from", node.Names(runners.Without(target < 0 ? node.Self : target))),
            ("reason", adopted ? "adopt" : target < 0 ? "stop" : starts ? "start" : "migrate"),
        ];
        node.Emit(EventKind.OrderGiven, adopted ? EventSeverity.Debug : EventSeverity.Info,
            cause is { } known ? [.. data, ("cause", known.Code())] : data);
    }

    /// <summary>Null for an order that changes nothing.</summary>
    private MoveCause? Explain(Standing standing, int target, bool starts)
    {
        var group = standing.Group;
        MoveCause? cause = target < 0 || !standing.Running.Contains(target) ? CauseOfDeparture(standing)
            : starts && standing.StartedAt.Contains(target) ? MoveCause.Topology
            : standing.StartedAt.Count > 1 ? MoveCause.Duplicate
            : null;
        if (target >= 0)
            Causes.Assigned(group, target, cause);
        else if (cause == MoveCause.FirstStart)
            return null;
        else
            Causes.Revoked(group, standing.Keeper, cause!.Value);
        return cause;
    }

    private MoveCause CauseOfDeparture(Standing standing) =>
        Causes.OfDeparture(standing.Placement!, standing.Keeper, standing.LosesDependency);

    /// <summary>Null unless the group is on its way, or waits.</summary>
    private MoveCause? CurrentCause(Standing standing, Wait wait)
    {
        if (wait.For is null && standing.Started && standing.Placement!.Best == standing.Placement.Target)
            Causes.Assigned(standing.Group, standing.Keeper, cause: null);
        if (wait.For is null || !standing.Silent.IsEmpty)
            return null;
        return _desks[standing.Group.Name] is { Given: true, Target: >= 0 } desk && desk.Target == standing.Target
            && (wait.For is "start" or "migration" || standing.Started)
                ? Causes.OfArrival(standing.Group)
                : standing.Started ? null : CauseOfDeparture(standing);
    }

    private void PublishOrders()
    {
        var orders = new List<Order>(_desks.Count);
        foreach (var group in node.Topology.Groups)
        {
            if (_desks.TryGetValue(group.Name, out var desk) && desk.Given)
                orders.Add(new Order(group.Name, desk.Number, desk.Target) { Hash = desk.Starts ? desk.Holds(group) : 0 });
        }

        Orders = [.. orders];
    }

    /// <summary>What the coordinator has said of one group in this view.</summary>
    private sealed class Desk
    {
        public bool Given { get; set; }

        public int Target { get; set; } = -1;

        /// <summary>The target may start it; else it only keeps what it runs. Nobody has asked for that whether something else holds the same.</summary>
        public bool Starts { get; set; }

        public uint Number { get; set; }

        /// <summary>A member's report counts when it echoes this packet of mine or a later one.</summary>
        public ulong AskedAtSequence { get; set; }

        /// <summary>The first packet with the latest order. The reports of <see cref="Concerned"/> must echo this one too.</summary>
        public ulong OrderedAtSequence { get; set; }

        public NodeSet Concerned { get; set; }

        public ulong ReportDueAt(int member) => Concerned.Contains(member) ? Math.Max(AskedAtSequence, OrderedAtSequence) : AskedAtSequence;

        /// <summary>The last start was ordered on this node in spite of so many failures.</summary>
        public (int Node, int Failures)? Retried { get; set; }

        /// <summary>The probe round that the next start waits for, and until when.</summary>
        public (uint Round, Instant Until)? Probes { get; set; }

        /// <summary>The members that ran it last, and until when their stop counts as a probe.</summary>
        public (NodeSet Nodes, Instant CountsUntil) Ran { get; set; } = (NodeSet.None, Instant.Past);

        /// <summary>Since when a promotion has waited for a copy whose start has not begun.</summary>
        public Instant AwaitsCopySince { get; set; } = Instant.Never;

        /// <summary>See <see cref="GroupFacts.Best"/>.</summary>
        public (int Node, Instant Since) Best { get; set; } = (-1, Instant.Past);

        public CandidateFacts Follow(int member, GroupEntry word, Instant now)
        {
            if (member < 0)
                return CandidateFacts.Plain;
            if (member >= _candidates.Length)
                Array.Resize(ref _candidates, member + 1);
            return _candidates[member] = CandidateFacts.Follow(_candidates[member], word.Eligibility, word.FailCount, now);
        }

        /// <summary>No member has reported a failure in this view.</summary>
        public bool IsWithoutFailures => Array.TrueForAll(_candidates, facts => facts is null || facts.FailedAt == Instant.Past);

        private CandidateFacts?[] _candidates = [];

        /// <summary>Reckoned once for each declaration.</summary>
        public uint Holds(Group group)
        {
            if (!ReferenceEquals(_declared, group))
                (_declared, _holds) = (group, GroupHash.Of(group.Resources));
            return _holds;
        }

        private Group? _declared;
        private uint _holds;
    }
}
