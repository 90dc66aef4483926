using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Gives a group the failback and score range with which it moves as its instances did, leaving out what cannot matter.</summary>
internal static class KeepalivedElection
{
    public static readonly ScoreRange Priorities = new(1, 254);

    public static Group Apply(Group group, List<IGrouping<KeepalivedFile, VrrpInstance>> nodes)
    {
        var weighted = (group.Conditions ?? []).Where(condition => condition.Weight != 0).ToList();
        var common = FailbackOf(nodes.MaxBy(own => own.Max(instance => instance.Priority))!);
        var lowest = group.Preferences.Min(preference => preference.Score);
        if (nodes.Count > 2 && common.Mode != FailbackMode.On && nodes.Find(own => FailbackOf(own) != common) is { } other)
            other.First().Line.Warning(1,
                $"When a node preempts, {group.Name} goes to the best node, even if that one would not preempt.");
        return group with
        {
            Failback = common,
            Preferences = [.. group.Preferences.Select(p => weighted.Count > 0 || p.Score > lowest ? WithOwn(p) : p)],
            ScoreRange = group.Preferences.Any(preference => MayLeaveRange(preference, weighted)) ? Priorities : null,
        };

        NodePreference WithOwn(NodePreference preference) =>
            nodes.Find(own => own.Key.Node == preference.Node) is { } instances && FailbackOf(instances) != common
                ? preference with { Failback = FailbackOf(instances) }
                : preference;
    }

    /// <summary>Names the elections that a group cannot reproduce.</summary>
    public static void Warn(Group group, List<VirtualRouter> routers)
    {
        var weighted = group.Conditions?.Any(condition => condition.Weight != 0) == true;
        foreach (var other in routers.Skip(1).Where(router => !RankAlike(routers[0], router, weighted)))
            other.Instances[0].Line.Warning(1,
                $"The instances of {group.Name} differ in priorities or weights. keepalived preempts only when all of them would. "
                + $"The group goes by each node's highest priority and all weights, so it can move at other times.");
        if (routers.SelectMany(router => router.Instances).GroupBy(instance => instance.File)
            .FirstOrDefault(own => own.All(instance => !instance.TracksInterface)) is { } untracked)
        {
            untracked.First().Line.Warning(1,
                $"With dont_track_primary, a lost link can make both nodes hold {group.Name}. "
                + $"When it returns, the agents may keep the group on another node than keepalived would.");
        }
    }

    /// <summary>Without weights, only the order of the priorities matters.</summary>
    private static bool RankAlike(VirtualRouter one, VirtualRouter other, bool weighted)
    {
        var pairs = one.Instances.Join(other.Instances, a => a.File, b => b.File, (a, b) => (A: a, B: b)).ToList();
        return pairs.TrueForAll(x => x.A.Tracking.Weights.SetEquals(x.B.Tracking.Weights) && pairs.TrueForAll(y => weighted
            ? x.A.Priority - y.A.Priority == x.B.Priority - y.B.Priority
            : x.A.Priority.CompareTo(y.A.Priority) == x.B.Priority.CompareTo(y.B.Priority)));
    }

    /// <summary>A sync group preempts only when all its instances do.</summary>
    private static Failback FailbackOf(IEnumerable<VrrpInstance> own) => own.Select(instance => instance.Failback)
        .MaxBy(failback => failback.Mode switch { FailbackMode.Off => int.MaxValue, FailbackMode.After => failback.AfterMs, _ => 0 })!;

    /// <summary>A file's weight is multiplied by any number that the file holds.</summary>
    private static bool MayLeaveRange(NodePreference preference, List<NodeCondition> weighted)
    {
        var own = weighted.FindAll(c => c.Nodes.Count == 0 || c.Nodes.Contains(preference.Node, StringComparer.Ordinal));
        var changes = own.ConvertAll(condition => condition.Reverse ? -condition.Weight : condition.Weight);
        return own.Count > 0 && (own.Exists(condition => condition is FileCondition)
            || preference.Score + changes.Where(change => change < 0).Sum() < Priorities.Lowest
            || preference.Score + changes.Where(change => change > 0).Sum() > Priorities.Highest);
    }
}
