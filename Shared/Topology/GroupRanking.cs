namespace ClusterPortal.Shared.Topology;

/// <summary>What a group's preferences mean for one node.</summary>
public static class GroupRanking
{
    /// <summary>Without stickiness. The range limits only the weights, so a preference outside it stays.</summary>
    public static long ScoreOf(this Group group, string node, long weight)
    {
        var score = group.PreferenceOf(node)?.Score ?? 0;
        return group.ScoreRange is { } range
            ? Math.Clamp(score + weight, Math.Min(range.Lowest, score), Math.Max(range.Highest, score))
            : score + weight;
    }

    /// <summary>Whether the node takes the group from a healthy owner with a lower score.</summary>
    public static Failback FailbackTo(this Group group, string? node, Failback cluster) =>
        group.PreferenceOf(node)?.Failback ?? group.Failback ?? cluster;

    public static NodePreference? PreferenceOf(this Group group, string? node)
    {
        foreach (var preference in group.Preferences)
        {
            if (preference.Node == node)
                return preference;
        }

        return null;
    }
}
