using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Topology;
using FsCheck;
using FsCheck.Fluent;

namespace ClusterPortal.Agent.Core.Tests.Placement;

/// <summary>The planner against rules written down a second time, one by one and without cleverness.</summary>
public sealed class PlannerTests
{
    private static readonly Instant Now = new(TimeSpan.FromHours(1).Ticks);

    [Fact]
    public void The_same_picture_gives_the_same_plan_in_any_order() => Each(picture =>
    {
        var targets = Targets(picture);
        var turned = picture with { Nodes = [.. picture.Nodes.Reverse()], Groups = [.. picture.Groups.Select(group => Turned(group, picture.Nodes.Count))] };
        return Same(targets, Targets(picture)) && Same(targets, Targets(turned));
    });

    /// <summary>A plan carried out is the plan of the next moment, so nothing moves without a cause.</summary>
    [Fact]
    public void A_plan_that_was_carried_out_stands() => Each(picture =>
    {
        var plan = Planner.Plan(picture).ToDictionary(p => p.Group.Declared.Name, p => p.Target, StringComparer.Ordinal);
        var after = picture with { Groups = [.. picture.Groups.Select(group => group with { Owner = plan[group.Declared.Name] })] };
        return Same(Targets(picture), Targets(after));
    });

    [Fact]
    public void A_group_runs_only_where_it_may_and_somewhere_if_it_can() => Each(picture =>
    {
        var plan = Planner.Plan(picture);
        return plan.All(placement =>
        {
            var allowed = Enumerable.Range(0, picture.Nodes.Count).Where(node => May(picture, plan, placement.Group, node)).ToList();
            return LeftAlone(picture, placement.Group) ? placement.Target == placement.Group.Owner
                : allowed.Count == 0 ? placement.Target == -1
                : allowed.Contains(placement.Target);
        });
    });

    [Fact]
    public void Old_failures_keep_no_group_from_running() => Each(picture =>
    {
        var alone = picture with
        {
            Groups = [.. picture.Groups.Select(g => g with { Owner = -1, Declared = g.Declared with { Constraints = [] } })],
        };
        var later = Planner.Plan(alone with { Now = picture.Now + TimeSpan.FromSeconds(30) });
        var never = Planner.Plan(alone with { Groups = [.. alone.Groups.Select(group => group with { FailCounts = [] })] });
        return later.Zip(never).All(pair => pair.First.Target < 0 == pair.Second.Target < 0);
    });

    [Fact]
    public void Every_node_has_its_reason() => Each(picture => Planner.Plan(picture).All(placement =>
        placement.Candidates.Count == picture.Nodes.Count
        && placement.Candidates.All(candidate => Enum.IsDefined(candidate.Reason)
            && (candidate.Verdict == CandidateVerdict.RuledOut) == (candidate.Obstacles.Count > 0))
        && placement.Candidates.Count(candidate => candidate.Verdict == CandidateVerdict.Chosen) == (placement.Target < 0 ? 0 : 1)));

    private static bool LeftAlone(PlacementInput picture, GroupFacts group) => group.Owner >= 0 && picture.Nodes[group.Owner].Maintenance;

    private static bool May(PlacementInput picture, IReadOnlyList<GroupPlan> plan, GroupFacts group, int index)
    {
        var (node, declared) = (picture.Nodes[index], group.Declared);
        if (!node.Member || node.Standby || node.Maintenance || node.Witness || declared.Disabled)
            return false;
        if (picture.Nodes.Any(n => n.Director) && !node.Director)
            return false;
        if (declared.Preferences.Any(p => p.Node == node.Name && p.Score < 0) || (declared.PreferredOnly && !declared.Preferences.Any(p => p.Node == node.Name)))
            return false;
        if (group.FailCount(index) >= declared.MigrationThreshold)
            return false;
        return declared.Constraints.All(constraint =>
        {
            var other = plan.First(p => p.Group.Declared.Name == constraint.Group).Target;
            return constraint.Kind switch
            {
                ConstraintKind.With => other == index,
                ConstraintKind.Apart => other != index,
                _ => other >= 0,
            };
        });
    }

    private static GroupFacts Turned(GroupFacts group, int nodes) => group with
    {
        Owner = group.Owner < 0 ? -1 : nodes - 1 - group.Owner,
        MoveTarget = group.MoveTarget < 0 ? -1 : nodes - 1 - group.MoveTarget,
        FailCounts = [.. Enumerable.Range(0, nodes).Select(group.FailCount).Reverse()],
    };

    private static SortedDictionary<string, string> Targets(PlacementInput picture)
    {
        var targets = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var placement in Planner.Plan(picture))
            targets[placement.Group.Declared.Name] = placement.Target < 0 ? "" : picture.Nodes[placement.Target].Name;
        return targets;
    }

    private static bool Same(SortedDictionary<string, string> a, SortedDictionary<string, string> b) => a.SequenceEqual(b);

    private static void Each(Func<PlacementInput, bool> holds) =>
        Prop.ForAll(Pictures.ToArbitrary(), holds).Check(Cases.Of(2_000));

    private static Gen<bool> OneIn(int count) => Gen.Choose(1, count).Select(i => i == 1);

    private static Gen<PlacementInput> Pictures =>
        from count in Gen.Choose(1, 5)
        from nodes in Gen.CollectToArray(Enumerable.Range(1, count), Nodes)
        from groups in Gen.Choose(1, 4).SelectMany(many => Gen.CollectToArray(Enumerable.Range(1, many), i => Groups(i, count)))
        select new PlacementInput(nodes, groups, Now);

    private static Gen<NodeFacts> Nodes(int i) =>
        from priority in Gen.Choose(1, 3)
        from member in OneIn(5)
        from standby in OneIn(6)
        from maintenance in OneIn(8)
        from director in OneIn(2)
        from ping in Gen.Choose(0, 1)
        from since in Gen.Choose(0, 120)
        select new NodeFacts($"host{i}", priority * 100)
        {
            Member = !member,
            Standby = standby,
            Maintenance = maintenance,
            Director = director,
            PingScore = ping,
            MemberSince = Now - TimeSpan.FromSeconds(since),
        };

    private static Gen<GroupFacts> Groups(int i, int nodes) =>
        from preferred in Gen.Choose(1, nodes)
        from score in Gen.Choose(-1, 2)
        from only in OneIn(8)
        from disabled in OneIn(10)
        from stickiness in Gen.Choose(0, 2)
        from threshold in Gen.Choose(1, 3)
        from failures in Gen.Choose(0, 2).ArrayOf(nodes)
        from runner in Gen.Choose(-1, nodes - 1)
        from wish in Gen.Choose(-3 * nodes, nodes - 1)
        from mode in Gen.Elements(Enum.GetValues<FailbackMode>())
        from kind in Gen.Elements(Enum.GetValues<ConstraintKind>())
        from other in Gen.Choose(-i, i - 1)
        select new GroupFacts(
            new Group
            {
                Name = $"group{i}",
                Resources = [new IpResource { Name = $"ip{i}", Address = $"192.0.2.{i}" }],
                Preferences = [new NodePreference($"host{preferred}", score)],
                PreferredOnly = only,
                Disabled = disabled,
                Stickiness = stickiness,
                MigrationThreshold = threshold,
                Constraints = other > 0 ? [new GroupConstraint(kind, $"group{other}")] : [],
            },
            new Failback { Mode = mode, AfterMs = 60_000 })
        {
            Owner = runner,
            MoveTarget = Math.Max(-1, wish),
            FailCounts = failures,
            Candidates = [.. failures.Select(_ => new CandidateFacts { FailedAt = Now })],
        };
}
