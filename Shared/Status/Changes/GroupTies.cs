namespace ClusterPortal.Shared.Status.Changes;

/// <summary>The groups that constraints tie to each other, in either direction.</summary>
public sealed class GroupTies(ClusterView view)
{
    private readonly ILookup<string, string> _ties = view.Groups
        .SelectMany(group => group.Declared.Constraints.SelectMany(c => new[] { (group.Name, c.Group), (c.Group, group.Name) }))
        .ToLookup(tie => tie.Item1, tie => tie.Item2, StringComparer.Ordinal);

    /// <summary>The given groups, and all that can be reached from them through groups that count.</summary>
    public HashSet<string> Around(IEnumerable<string> groups, Func<string, bool> counts)
    {
        var found = groups.ToHashSet(StringComparer.Ordinal);
        var open = new Queue<string>(found);
        while (open.TryDequeue(out var group))
        {
            foreach (var tied in _ties[group].Where(counts).Where(found.Add))
                open.Enqueue(tied);
        }

        return found;
    }
}
