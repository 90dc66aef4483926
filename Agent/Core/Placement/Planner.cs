using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Placement;

/// <summary>Where every group should run, and why: a pure function, so the same facts always give the same plan.</summary>
public static class Planner
{
    /// <summary>Nodes notice the same failure up to one interval apart. A move by weight waits that long, within these bounds.</summary>
    private const int DampingMarginMs = 500;
    private const int LongestDampingMs = 3_000;

    /// <inheritdoc cref="GroupOrder.Follows"/>
    public static bool Follows(ClusterTopology topology, string group, string other) =>
        GroupOrder.Follows(group, other, name => topology.Groups.FirstOrDefault(declared => declared.Name == name));

    /// <inheritdoc cref="RevisionHistory.SameRun"/>
    public static bool SameRun(Resource a, Resource b) => RevisionHistory.SameRun([a], [b]);

    /// <summary>The edit changes more than the end of the group, and only in its VIPs, so the rest keeps running.</summary>
    public static bool EditsVipsInPlace(Group before, Group after)
    {
        return before.Resources.Zip(after.Resources, SameRun).Contains(false) && VipEdit.Of(before.Resources, after.Resources) is not null;
    }

    /// <inheritdoc cref="Candidacy.IsCandidate"/>
    public static bool IsCandidate(ClusterTopology topology, Group group, string node)
    {
        return Candidacy.IsCandidate(topology, group, node);
    }

    /// <summary>In an order in which each group follows those that it names.</summary>
    public static IReadOnlyList<GroupPlan> Plan(PlacementInput input)
    {
        var (order, followers) = (InOrder(input.Groups), input.Followers());
        var nowhere = new Dictionary<string, GroupPlan>(StringComparer.Ordinal);
        while (true)
        {
            // In a circle a group is placed on the assumption that those it starts after will find a node. If one does not, plan again.
            var plan = PlanOnce(input, order, followers, nowhere);
            var assumed = plan.Where(groupPlan => groupPlan.Target >= 0).SelectMany(groupPlan => groupPlan.Group.Declared.Constraints)
                .Where(c => c.Kind == ConstraintKind.After && !GroupOrder.IsOptional(c)).Select(c => c.Group)
                .ToHashSet(StringComparer.Ordinal);
            var known = nowhere.Count;
            foreach (var groupPlan in plan.Where(p => p is { Target: < 0, Group.Declared.OnEveryMember: false }))
            {
                if (assumed.Contains(groupPlan.Group.Declared.Name))
                    nowhere.TryAdd(groupPlan.Group.Declared.Name, groupPlan);
            }

            if (nowhere.Count == known)
                return plan;
        }
    }

    private static List<GroupPlan> PlanOnce(
        PlacementInput input, List<GroupFacts> order, ILookup<string, GroupFacts> followers, Dictionary<string, GroupPlan> nowhere)
    {
        var plan = new List<GroupPlan>(order.Count);
        var targets = nowhere.ToDictionary(pair => pair.Key, _ => -1, StringComparer.Ordinal);
        foreach (var group in order)
        {
            var groupPlan = nowhere.GetValueOrDefault(group.Declared.Name)
                ?? Place(input, group, targets, followers[group.Declared.Name]);
            targets[group.Declared.Name] = groupPlan.Target;
            plan.Add(groupPlan);
        }

        return plan;
    }

    /// <summary>A circle is opened at an <c>after</c> if it has one, because that does not depend on where the other group runs.</summary>
    private static List<GroupFacts> InOrder(IReadOnlyList<GroupFacts> groups)
    {
        var done = new List<GroupFacts>(groups.Count);
        var left = groups.ToList();
        while (left.Count > 0)
        {
            var next = Free(_ => true) ?? Free(kind => kind != ConstraintKind.After) ?? Free(kind => kind == ConstraintKind.With) ?? 0;
            done.Add(left[next]);
            left.RemoveAt(next);
        }

        return done;

        int? Free(Func<ConstraintKind, bool> counts) => left.FindIndex(g => !g.Declared.Constraints.Any(c =>
            counts(c.Kind) && left.Exists(other => other != g && other.Declared.Name == c.Group))) is >= 0 and var free ? free : null;
    }

    private static GroupPlan Place(
        PlacementInput input, GroupFacts group, Dictionary<string, int> targets, IEnumerable<GroupFacts> followers)
    {
        var obstacles = new List<Obstacle>[input.Nodes.Count];
        for (var i = 0; i < obstacles.Length; i++)
            obstacles[i] = Obstacles.Of(input, group, i, targets);
        if (group.Declared.OnEveryMember)
            return Everywhere(group, obstacles);

        var lastResort = Array.TrueForAll(obstacles, found => found.Count > 0);
        var retryAt = lastResort ? AdmitRetries(input, group, obstacles) : Instant.Never;
        RuleOutJoining(input, group, obstacles);
        RuleOutLastResorts(group, obstacles, followers);
        if (group.Declared.Resources.Any(resource => resource is PrimaryResource role && !IsCoordinated(input, role)))
            RuleOutWorse(obstacles, node => -group.At(node).Eligibility.Weight, ObstacleKind.PromotionScore, spared: group.Owner);
        RuleOutWorse(obstacles, node => -input.Nodes[node].PingScore, ObstacleKind.PingLost);
        RuleOutWorse(obstacles, node => followers.Count(other => Obstacles.Own(input, other, node).Count > 0), ObstacleKind.Followers);
        var ranked = AsUninterrupted(group, obstacles);
        var best = Best(input, ranked, obstacles);
        var steadyAt = SteadyAt(input, ranked, best, followers);
        var (target, reason, again) = Choose(input, ranked, obstacles, best, steadyAt);
        reason = lastResort && reason == CandidateReason.Preferred ? CandidateReason.Retry : reason;
        var awaited = reason == CandidateReason.Sticky && FailbackTo(input, group, best).Mode != FailbackMode.Off
            && !IsReady(group, best, followers) ? best : -1;
        var candidates = new Candidate[obstacles.Length];
        for (var i = 0; i < candidates.Length; i++)
        {
            candidates[i] = i == target ? new Candidate(reason, Score(input, group, i), [])
                : obstacles[i].Count > 0 ? new Candidate(CandidateReason.RuledOut, null, obstacles[i])
                : i == awaited || group.Behind.Contains(i) ? new Candidate(CandidateReason.NotReady, Score(input, group, i), [])
                : new Candidate(CandidateReason.LowerScore, Score(input, group, i), []);
        }

        return new GroupPlan(group, target, candidates, Instant.Min(again, retryAt)) { Best = best };
    }

    /// <summary>A former owner that is fit ranks as if the group still ran there. But a primary role follows the best data.</summary>
    private static GroupFacts AsUninterrupted(GroupFacts group, List<Obstacle>[] obstacles)
    {
        if (group.Owner >= 0 || group.FormerOwner < 0 || group.Declared.Resources.Any(resource => resource is PrimaryResource))
            return group;
        var isFit = obstacles[group.FormerOwner].Count == 0 && group.FailCount(group.FormerOwner) == 0;
        return isFit ? group with { Owner = group.FormerOwner } : group;
    }

    /// <summary>
    /// No node is left. Of those that only failures rule out and whose back-off is over, the ones that have waited longest become
    /// eligible. Returns when the next back-off ends.
    /// </summary>
    private static Instant AdmitRetries(PlacementInput input, GroupFacts group, List<Obstacle>[] obstacles)
    {
        var (next, due) = (Instant.Never, new List<int>());
        for (var i = 0; i < obstacles.Length; i++)
        {
            if (obstacles[i] is not [{ Kind: ObstacleKind.Failed }] || (i == group.Owner && !group.OwnerIsRetry)
                || WouldEvict(input, group, i))
                continue;
            var at = group.At(i).FailedAt + Backoff.Delay(group.Declared, group.FailCount(i));
            if (at > input.Now)
                next = Instant.Min(next, at);
            else
                due.Add(i);
        }

        var longest = due.Select(node => group.At(node).FailedAt).DefaultIfEmpty().Min();
        foreach (var node in due.Where(node => node == group.Owner || group.At(node).FailedAt == longest))
            obstacles[node].Clear();
        return next;
    }

    /// <summary>Such agents give the primary the highest score, so a lower one only ranks a node. A negative one rules it out.</summary>
    private static bool IsCoordinated(PlacementInput input, PrimaryResource role) =>
        role.IsCoordinatedIn(input.Groups.Select(group => group.Declared));

    /// <summary>A retry is not worth the downtime of a group that would have to make room for it.</summary>
    private static bool WouldEvict(PlacementInput input, GroupFacts group, int node) => input.Groups.Any(other =>
        other.Owner == node && other.Declared.Constraints.Contains(new GroupConstraint(ConstraintKind.Apart, group.Declared.Name)));

    /// <summary>A clone has no target: every eligible member runs it.</summary>
    private static GroupPlan Everywhere(GroupFacts group, List<Obstacle>[] obstacles) => new(
        group,
        -1,
        [.. obstacles.Select(found => new Candidate(found.Count > 0 ? CandidateReason.RuledOut : CandidateReason.Clone, null, found))],
        Instant.Never);

    /// <summary>Rules out each eligible node that is worse than the best of them, as ipfail does for a lost gateway.</summary>
    private static void RuleOutWorse(
        List<Obstacle>[] obstacles, Func<int, int> trouble, ObstacleKind kind, int spared = -1, string? other = null)
    {
        var least = int.MaxValue;
        for (var i = 0; i < obstacles.Length; i++)
        {
            if (obstacles[i].Count == 0)
                least = Math.Min(least, trouble(i));
        }

        for (var i = 0; i < obstacles.Length; i++)
        {
            if (obstacles[i].Count == 0 && trouble(i) > least && i != spared)
                obstacles[i].Add(new Obstacle(kind, other));
        }
    }

    /// <summary>One of several primaries may need minutes to copy the data. A group does not wait for it while another serves.</summary>
    private static void RuleOutJoining(PlacementInput input, GroupFacts group, List<Obstacle>[] obstacles)
    {
        foreach (var needed in group.Declared.Constraints.Where(constraint => constraint.Kind == ConstraintKind.With))
        {
            if (input.Groups.FirstOrDefault(other => other.Declared.Name == needed.Group) is { NotServing.IsEmpty: false } clone)
                RuleOutWorse(obstacles, node => clone.NotServing.Contains(node) ? 1 : 0, ObstacleKind.With, other: needed.Group);
        }
    }

    /// <summary>
    /// A node that clients do not reach yields to one without that fault. The owner yields only to a steady one, so the failure or return
    /// of a router that all nodes share moves nothing.
    /// </summary>
    private static void RuleOutLastResorts(GroupFacts group, List<Obstacle>[] obstacles, IEnumerable<GroupFacts> followers)
    {
        var watched = Watched(group, followers).ToList();
        if (watched.Count == 0)
            return;
        var mayRetry = group.Owner < 0 || !watched.Exists(one => one.At(group.Owner).Eligibility.HasExhaustedRetries);
        var hasSteady = Enumerable.Range(0, obstacles.Length).Any(node =>
            obstacles[node].Count == 0 && (mayRetry ? Unreached(node) : Suspected(node)) == 0 && IsReady(group, node, followers));
        RuleOutWorse(obstacles, Unreached, ObstacleKind.Host, spared: hasSteady ? -1 : group.Owner);
        if (group.Owner < 0 || obstacles[group.Owner].Count > 0)
            RuleOutWorse(obstacles, Suspected, ObstacleKind.Host, spared: group.MoveTarget);

        int Unreached(int node) => watched.Count(one => one.At(node).Eligibility.IsLastResort);

        int Suspected(int node) => watched.Count(one => one.At(node).Eligibility.IsSuspect);
    }

    /// <summary>Of a group and those that move with it, the ones for which a node can be the last resort.</summary>
    private static IEnumerable<GroupFacts> Watched(GroupFacts group, IEnumerable<GroupFacts> followers) => followers.Prepend(group)
        .Where(one => !one.Declared.Disabled && MayBeMarked(one.Declared));

    private static bool MayBeMarked(Group group) => group is { MoveWhenNotServed: true } or { Conditions: [_, ..] }
        || group.Resources.Any(resource => resource is DirectorResource) || group.DeliveredVips().Any();

    private static int Score(PlacementInput input, GroupFacts group, int node) =>
        (int)group.Declared.ScoreOf(input.Nodes[node].Name, group.At(node).Eligibility.Weight)
        + (node == group.Owner ? group.Declared.Stickiness : 0);

    private static Failback FailbackTo(PlacementInput input, GroupFacts group, int node) =>
        group.Declared.FailbackTo(input.Nodes[node].Name, group.Failback);

    /// <summary>By score, then priority. On a tie the owner wins, so that nothing moves between equals, and then the first name.</summary>
    private static int Best(PlacementInput input, GroupFacts group, List<Obstacle>[] obstacles)
    {
        // A node that does not fail back must not shield the owner from one that does. Once stopped, the group goes to the best.
        var owner = group.Owner >= 0 && obstacles[group.Owner].Count == 0 ? group.Owner : -1;
        var (best, taker) = (-1, owner);
        for (var i = 0; i < obstacles.Length; i++)
        {
            if (obstacles[i].Count > 0)
                continue;
            if (best < 0 || Better(input, group, i, best))
                best = i;
            if (owner >= 0 && FailbackTo(input, group, i).Mode != FailbackMode.Off && Better(input, group, i, taker))
                taker = i;
        }

        return taker == owner ? best : taker;
    }

    private static bool Better(PlacementInput input, GroupFacts group, int node, int than)
    {
        if (group.Behind.Contains(node) != group.Behind.Contains(than))
            return group.Behind.Contains(than);
        if (Score(input, group, node).CompareTo(Score(input, group, than)) is not 0 and var byScore)
            return byScore > 0;
        if (input.Nodes[node].Priority.CompareTo(input.Nodes[than].Priority) is not 0 and var byPriority)
            return byPriority > 0;
        return node == group.Owner || (than != group.Owner && string.CompareOrdinal(input.Nodes[node].Name, input.Nodes[than].Name) < 0);
    }

    private static (int Target, CandidateReason Reason, Instant Again) Choose(
        PlacementInput input, GroupFacts group, List<Obstacle>[] obstacles, int best, Instant steadyAt)
    {
        var owner = group.Owner;
        if (owner >= 0 && input.Nodes[owner].Maintenance)
            return (owner, CandidateReason.Maintenance, Instant.Never);
        if (owner >= 0 && group.Declared.Unmanaged == true)
            return (owner, CandidateReason.Unmanaged, Instant.Never);
        if (group.StopsElsewhere && owner >= 0 && obstacles[owner].Count == 0)
            return (owner, CandidateReason.Sticky, Instant.Never); // it could not start on another node yet
        if (group.MoveTarget >= 0 && obstacles[group.MoveTarget].Count == 0)
            return (group.MoveTarget, CandidateReason.Move, Instant.Never);
        if (owner < 0 && group.LastOwner is >= 0 and var last && last != best && obstacles[last].Count == 0
            && FailbackTo(input, group, best).Mode == FailbackMode.Off)
            return (last, CandidateReason.Sticky, Instant.Never);
        if (best < 0 || owner < 0 || owner == best || obstacles[owner].Count > 0)
            return (best, CandidateReason.Preferred, Instant.Never);
        var failback = FailbackTo(input, group, best);
        var dueAt = failback.Mode switch
        {
            FailbackMode.On => input.Now,
            FailbackMode.After when input.Nodes[best].MemberSince != Instant.Never =>
                input.Nodes[best].MemberSince + TimeSpan.FromMilliseconds(failback.AfterMs),
            _ => Instant.Never,
        };
        dueAt = Instant.Max(dueAt, steadyAt);
        return dueAt <= input.Now ? (best, CandidateReason.Failback, Instant.Never) : (owner, CandidateReason.Sticky, dueAt);
    }

    private static bool IsReady(GroupFacts group, int node, IEnumerable<GroupFacts> followers) =>
        group.At(node).Eligibility.State == EligibilityState.Eligible
        && !followers.Any(other => other.At(node).Eligibility.State is EligibilityState.Pending or EligibilityState.Settling);

    /// <summary>For a group without weighted conditions: the node has another revision, which adds or still has one.</summary>
    private static bool HasForeignWeight(GroupFacts group, Eligibility reported) =>
        reported is { Weight: not 0, IsSuspect: false } && !group.Declared.Resources.Any(resource => resource is PrimaryResource);

    /// <summary>When the conditions will have favoured the best node for long enough to move a group that runs well.</summary>
    private static Instant SteadyAt(PlacementInput input, GroupFacts group, int best, IEnumerable<GroupFacts> followers)
    {
        if (best < 0 || group.Owner < 0 || best == group.Owner)
            return Instant.Past;
        var (to, from) = (group.At(best), group.At(group.Owner));
        if (!IsReady(group, best, followers) || Watched(group, followers).Any(moved => moved.At(best).Eligibility.IsSuspect)
            || followers.Append(group).Any(moved => moved.At(group.Owner).Eligibility.State == EligibilityState.Pending))
            return Instant.Never;
        var damping = group.Declared.Conditions?.Where(c => c.Weight != 0).Max(c => (int?)c.IntervalMs + DampingMarginMs)
            ?? (HasForeignWeight(group, to.Eligibility) || HasForeignWeight(group, from.Eligibility) ? DampingMarginMs : 0);
        var failback = FailbackTo(input, group, best);
        var delay = Math.Max(Math.Min(damping, LongestDampingMs), failback.Mode == FailbackMode.After ? failback.AfterMs : 0);
        var bestSince = group.Best.Node == best ? group.Best.Since : input.Now;
        return Instant.Min(Instant.Max(to.ChangedAt, from.ChangedAt), bestSince) + TimeSpan.FromMilliseconds(delay);
    }
}
