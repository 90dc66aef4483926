using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>
/// Replaces what an import of one node's files assumed of the others with what their files say. It changes only what a topology can
/// hold for each node, and nothing that has been edited since.
/// </summary>
/// <param name="assumed">The import of one node's files.</param>
/// <param name="joint">The import of all nodes' files.</param>
/// <param name="read">The nodes whose files are known.</param>
internal sealed class CarryOver(ClusterTopology assumed, ClusterTopology joint, HashSet<string> read)
{
    /// <summary>Null: the first revision is no such import, so its differences from the files may be meant.</summary>
    public static ClusterTopology? Of(ClusterTopology first, ClusterTopology current, List<NodeFiles> nodes)
    {
        var source = nodes.Find(own => own.Differences(first) is [] && nodes.TrueForAll(other =>
            own.Differences(first, other.Node).TrueForAll(found => found.Setting.EndsWith("/preferences", StringComparison.Ordinal))));
        if (source is null)
            return null;
        var directors = first.Nodes.Where(node => node.Roles.Contains(NodeRole.Director)).OrderBy(node => node.Name != source.Node)
            .Select(node => nodes.Find(own => own.Node == node.Name) ?? new NodeFiles(current, node.Name, source.Files)).ToList();
        return NodeFiles.Import(current, directors).Topology is { } joint
            ? new CarryOver(first, joint, nodes.Select(own => own.Node).ToHashSet(StringComparer.Ordinal)).Into(current)
            : null;
    }

    private static T Unedited<T>(T before, T now, T found) => EqualityComparer<T>.Default.Equals(before, now) ? found : now;

    /// <summary>A family is the nodes' variants of one entry. If that entry was edited or removed, its variants are not added.</summary>
    private static List<T>? Merged<T>(
        IReadOnlyList<T>? before, IReadOnlyList<T>? now, IReadOnlyList<T>? found, Func<T, string> family, Func<T, string> text)
    {
        var edited = (before ?? []).ExceptBy((now ?? []).Select(text), text, StringComparer.Ordinal).Select(family).ToList();
        var replaced = (before ?? []).Where(entry => !edited.Contains(family(entry))).Select(text).ToList();
        var merged = (found ?? []).Where(entry => !edited.Contains(family(entry)))
            .UnionBy((now ?? []).Where(entry => !replaced.Contains(text(entry))), text, StringComparer.Ordinal).ToList();
        return merged is [] ? null : merged;
    }

    /// <summary>The import calls the second node's variant of a condition NAME-2.</summary>
    private static string FamilyOf(NodeCondition condition, Group before) =>
        before.Conditions?.Any(known => known.Name == condition.Name) != true && condition.Name.LastIndexOf('-') is > 0 and var dash
            && condition.Name[(dash + 1)..].All(char.IsAsciiDigit) ? condition.Name[..dash] : condition.Name;

    private ClusterTopology Into(ClusterTopology current) => current with
    {
        Nodes = [.. current.Nodes.Select(Merged)],
        Groups =
        [
            .. current.Groups.Select(group => Merged(group, current.Failback)),
            .. joint.Groups.Where(group => (NodeSettings.Counterpart(assumed, group) ?? NodeSettings.Counterpart(current, group)) is null)
                .Select(group => group with { Failback = group.Failback ?? joint.Failback, ClientCheck = null }),
        ],
    };

    private Node Merged(Node now) => assumed.Nodes.FirstOrDefault(node => node.Name == now.Name) is { } before
        && joint.Nodes.FirstOrDefault(node => node.Name == now.Name) is { } found
            ? now with
            {
                Interfaces = now.Interfaces ?? found.Interfaces,
                Priority = Unedited(before.Priority, now.Priority, found.Priority),
            }
            : now;

    private Group Merged(Group now, Failback common)
    {
        // A group that some node's files lack is left as a difference, because it would lose that standby.
        if (NodeSettings.Counterpart(assumed, now) is not { } before
            || NodeSettings.Counterpart(joint, before) is not { PreferredOnly: false } found)
            return now;
        var keepsFailback = (now.Failback ?? common) != (before.Failback ?? assumed.Failback);
        var keepsScores = before.Preferences.Any(old => now.PreferenceOf(old.Node)?.Score != old.Score);
        var failback = found.Failback ?? joint.Failback;
        return now with
        {
            Conditions = Merged(before.Conditions, now.Conditions, found.Conditions, c => FamilyOf(c, before), NodeSettings.Text),
            Notify = Merged(before.Notify, now.Notify, found.Notify, hook => $"{hook.On}", NodeSettings.Text),
            ScoreRange = keepsScores ? now.ScoreRange : Unedited(before.ScoreRange, now.ScoreRange, found.ScoreRange),
            Failback = keepsFailback ? now.Failback : failback == common ? null : failback,
            Preferences = [.. now.Preferences.Select(own => found.PreferenceOf(own.Node) is not { } said ? own : own with
            {
                Score = keepsScores || !read.Contains(own.Node) ? own.Score : said.Score,
                Failback = keepsFailback ? own.Failback : own.Failback ?? said.Failback,
            })],
        };
    }
}
