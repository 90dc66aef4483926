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

    /// <inheritdoc cref="RevisionHistory.SameRun"/>
    public static bool SameRun(Resource a, Resource b) => RevisionHistory.SameRun([a], [b]);

    /// <inheritdoc cref="Obstacles.IsCandidate"/>
    public static bool IsCandidate(ClusterTopology topology, Group group, string node)
    {
        ArgumentNullException.ThrowIfNull(topology);
        ArgumentNullException.ThrowIfNull(group);
        return Obstacles.IsCandidate(topology, group, node);
    }

    /// <summary>In an order in which each group follows those that it names.</summary>
    public static IReadOnlyList<GroupPlan> Plan(PlacementInput picture)
    {
        ArgumentNullException.ThrowIfNull(picture);
        var (order, followers) = (InOrder(picture.Groups), picture.Followers());
        var nowhere = new Dictionary<string, GroupPlan>(StringComparer.Ordinal);
        while (true)
        {
            // In a circle a group is placed on the assumption that those it starts after will find a node. If one does not, plan again.
            var plan = PlanOnce(picture, order, followers, nowhere);
            var assumed = plan.Where(placement => placement.Target >= 0).SelectMany(placement => placement.Group.Declared.Constraints)
                .Where(c => c.Kind == ConstraintKind.After && !GroupOrder.IsOptional(c)).Select(c => c.Group)
                .ToHashSet(StringComparer.Ordinal);
            var known = nowhere.Count;
            foreach (var placement in plan.Where(p => p is { Target: < 0, Group.Declared.OnEveryMember: false }))
            {
                if (assumed.Contains(placement.Group.Declared.Name))
                    nowhere.TryAdd(placement.Group.Declared.Name, placement);
            }

            if (nowhere.Count == known)
                return plan;
        }
    }

    private static List<GroupPlan> PlanOnce(
        PlacementInput picture, List<GroupFacts> order, ILookup<string, GroupFacts> followers, Dictionary<string, GroupPlan> nowhere)
    {
        var plan = new List<GroupPlan>(order.Count);
        var targets = nowhere.ToDictionary(pair => pair.Key, _ => -1, StringComparer.Ordinal);
        foreach (var group in order)
        {
            var placement = nowhere.GetValueOrDefault(group.Declared.Name)
                ?? Place(picture, group, targets, followers[group.Declared.Name]);
            targets[group.Declared.Name] = placement.Target;
            plan.Add(placement);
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

    private static GroupPlan Place(PlacementInput picture, GroupFacts group, Dictionary<string, int> targets, IEnumerable<GroupFacts> followers)
    {
        var obstacles = new List<Obstacle>[picture.Nodes.Count];
        for (var i = 0; i < obstacles.Length; i++)
            obstacles[i] = Obstacles.Of(picture, group, i, targets);
        if (group.Declared.OnEveryMember)
            return Everywhere(group, obstacles);

        var lastResort = Array.TrueForAll(obstacles, found => found.Count > 0);
        var retryAt = lastResort ? AdmitRetries(picture, group, obstacles) : Instant.Never;
        if (group.Declared.Resources.Any(resource => resource is PrimaryResource))
            RuleOutWorse(obstacles, node => -group.At(node).Eligibility.Weight, "promotion-score", spared: group.Owner);
        RuleOutWorse(obstacles, node => -picture.Nodes[node].PingScore, "ping-lost");
        RuleOutWorse(obstacles, node => followers.Count(other => Obstacles.Own(picture, other, node).Count > 0), "followers");
        var best = Best(picture, group, obstacles);
        var steadyAt = SteadyAt(picture, group, best, followers);
        var (target, reason, again) = Choose(picture, group, obstacles, best, steadyAt);
        reason = lastResort && reason == "preferred" ? "retry" : reason;
        var awaited = reason == "sticky" && group.Failback.Mode != FailbackMode.Off && !IsReady(group, best, followers) ? best : -1;
        var candidates = new Candidate[obstacles.Length];
        for (var i = 0; i < candidates.Length; i++)
        {
            candidates[i] = i == target ? new Candidate("chosen", Score(picture, group, i), reason, [])
                : obstacles[i].Count > 0 ? new Candidate("ruled-out", null, obstacles[i][0].Reason, obstacles[i])
                : new Candidate("possible", Score(picture, group, i), i == awaited ? "not-ready" : "lower-score", []);
        }

        return new GroupPlan(group, target, candidates, Instant.Min(again, retryAt)) { Best = best };
    }

    /// <summary>
    /// No node is left. Of those that only failures rule out and whose back-off is over, the ones that have waited longest are eligible
    /// again. Answers when the next back-off ends.
    /// </summary>
    private static Instant AdmitRetries(PlacementInput picture, GroupFacts group, List<Obstacle>[] obstacles)
    {
        var (next, due) = (Instant.Never, new List<int>());
        for (var i = 0; i < obstacles.Length; i++)
        {
            if (obstacles[i] is not [{ Reason: "failed" }] || (i == group.Owner && !group.OwnerIsRetry) || WouldEvict(picture, group, i))
                continue;
            var at = group.At(i).FailedAt + Backoff.Delay(group.Declared, group.FailCount(i));
            if (at > picture.Now)
                next = Instant.Min(next, at);
            else
                due.Add(i);
        }

        var longest = due.Select(node => group.At(node).FailedAt).DefaultIfEmpty().Min();
        foreach (var node in due.Where(node => node == group.Owner || group.At(node).FailedAt == longest))
            obstacles[node].Clear();
        return next;
    }

    /// <summary>A retry is not worth the downtime of a group that would have to make room for it.</summary>
    private static bool WouldEvict(PlacementInput picture, GroupFacts group, int node) => picture.Groups.Any(other =>
        other.Owner == node && other.Declared.Constraints.Contains(new GroupConstraint(ConstraintKind.Apart, group.Declared.Name)));

    /// <summary>A clone has no place of its own: each member that may runs it.</summary>
    private static GroupPlan Everywhere(GroupFacts group, List<Obstacle>[] obstacles) => new(
        group,
        -1,
        [.. obstacles.Select(found => found.Count > 0 ? new Candidate("ruled-out", null, found[0].Reason, found) : new Candidate("chosen", null, "clone", []))],
        Instant.Never);

    /// <summary>Of the nodes that are left, those worse than the best of them yield: a lost gateway (ipfail), or no room for a group that must come along.</summary>
    private static void RuleOutWorse(List<Obstacle>[] obstacles, Func<int, int> trouble, string reason, int spared = -1)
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
                obstacles[i].Add(new Obstacle(reason));
        }
    }

    private static int Score(PlacementInput picture, GroupFacts group, int node) =>
        (Obstacles.Preference(group.Declared, picture.Nodes[node].Name)?.Score ?? 0)
        + (node == group.Owner ? group.Declared.Stickiness : 0)
        + group.At(node).Eligibility.Weight;

    /// <summary>By score, then by priority; of equals who runs it, else the first name: nothing moves between equals.</summary>
    private static int Best(PlacementInput picture, GroupFacts group, List<Obstacle>[] obstacles)
    {
        var best = -1;
        for (var i = 0; i < obstacles.Length; i++)
        {
            if (obstacles[i].Count == 0 && (best < 0 || Better(picture, group, i, best)))
                best = i;
        }

        return best;
    }

    private static bool Better(PlacementInput picture, GroupFacts group, int node, int than)
    {
        if (Score(picture, group, node).CompareTo(Score(picture, group, than)) is not 0 and var byScore)
            return byScore > 0;
        if (picture.Nodes[node].Priority.CompareTo(picture.Nodes[than].Priority) is not 0 and var byPriority)
            return byPriority > 0;
        return node == group.Owner || (than != group.Owner && string.CompareOrdinal(picture.Nodes[node].Name, picture.Nodes[than].Name) < 0);
    }

    private static (int Target, string Reason, Instant Again) Choose(
        PlacementInput picture, GroupFacts group, List<Obstacle>[] obstacles, int best, Instant steadyAt)
    {
        var runner = group.Owner;
        if (runner >= 0 && picture.Nodes[runner].Maintenance)
            return (runner, "maintenance", Instant.Never);
        if (runner >= 0 && group.Declared.Unmanaged == true)
            return (runner, "unmanaged", Instant.Never);
        if (group.StopsElsewhere && runner >= 0 && obstacles[runner].Count == 0)
            return (runner, "sticky", Instant.Never); // it could not start on another node yet
        if (group.MoveTarget >= 0 && obstacles[group.MoveTarget].Count == 0)
            return (group.MoveTarget, "move", Instant.Never);
        if (best < 0 || runner < 0 || runner == best || obstacles[runner].Count > 0)
            return (best, "preferred", Instant.Never);
        var ripe = group.Failback.Mode switch
        {
            FailbackMode.On => picture.Now,
            FailbackMode.After when picture.Nodes[best].MemberSince != Instant.Never => picture.Nodes[best].MemberSince + TimeSpan.FromMilliseconds(group.Failback.AfterMs),
            _ => Instant.Never,
        };
        ripe = Instant.Max(ripe, steadyAt);
        return ripe <= picture.Now ? (best, "failback", Instant.Never) : (runner, "sticky", ripe);
    }

    private static bool IsReady(GroupFacts group, int node, IEnumerable<GroupFacts> followers) =>
        group.At(node).Eligibility.State == EligibilityState.Eligible
        && !followers.Any(other => other.At(node).Eligibility.State is EligibilityState.Pending or EligibilityState.Settling);

    /// <summary>When the conditions will have favoured the best node for long enough to move a group that runs well.</summary>
    private static Instant SteadyAt(PlacementInput picture, GroupFacts group, int best, IEnumerable<GroupFacts> followers)
    {
        if (best < 0 || group.Owner < 0 || best == group.Owner)
            return Instant.Past;
        var (to, from) = (group.At(best), group.At(group.Owner));
        if (!IsReady(group, best, followers) || from.Eligibility.State == EligibilityState.Pending)
            return Instant.Never;
        var damping = group.Declared.Conditions?.Where(c => c.Weight != 0).Max(c => (int?)c.IntervalMs + DampingMarginMs) ?? 0;
        var delay = Math.Max(Math.Min(damping, LongestDampingMs), group.Failback.Mode == FailbackMode.After ? group.Failback.AfterMs : 0);
        var bestSince = group.Best.Node == best ? group.Best.Since : picture.Now;
        return Instant.Min(Instant.Max(to.ChangedAt, from.ChangedAt), bestSince) + TimeSpan.FromMilliseconds(delay);
    }
}
