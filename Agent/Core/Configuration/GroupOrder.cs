using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>
/// Which groups must run before another starts. <c>with</c> implies that order, unless <c>after</c> asks for the opposite one: then it
/// only keeps the groups on one node.
/// </summary>
internal sealed class GroupOrder
{
    private readonly HashSet<(string Group, string With)> _unordered = [];

    public GroupOrder(IReadOnlyList<Group> groups, Func<string, Group?> find)
    {
        Clones = [.. groups.Where(group => group.OnEveryMember).OrderBy(group => Below(group.Name, find).Count)];
        GivingWay = (from clone in Clones
                     from apart in clone.Constraints
                     where apart.Kind == ConstraintKind.Apart && clone.Unmanaged != true && !Follows(apart.Group, clone.Name, find)
                     select (apart.Group, Clone: clone.Name)).ToLookup(pair => pair.Group, pair => pair.Clone, StringComparer.Ordinal);
        if (!groups.Any(group => group.Constraints.Any(c => c.Kind == ConstraintKind.After)))
            return;
        foreach (var group in groups)
        {
            foreach (var with in group.Constraints.Where(c => c.Kind == ConstraintKind.With && Follows(c.Group, group.Name, find)))
                _unordered.Add((group.Name, with.Group));
        }
    }

    /// <summary>Each comes after those that it follows, so that it sees them starting.</summary>
    public IReadOnlyList<Group> Clones { get; }

    /// <summary>By group: the clones that leave its node. One that the group needs cannot.</summary>
    public ILookup<string, string> GivingWay { get; }

    public static bool IsOptional(GroupConstraint constraint) => constraint is { Kind: ConstraintKind.After, Optional: true };

    /// <summary>The group must not run while the other one restarts in place.</summary>
    public static bool RestartsWith(Group group, string other) => group.Constraints.Any(c => c.Restart == true && c.Group == other);

    /// <summary>A chain of <c>with</c> and <c>after</c> leads from one group to the other.</summary>
    public static bool Follows(string group, string other, Func<string, Group?> find) => Below(group, find).Contains(other);

    private static HashSet<string> Below(string group, Func<string, Group?> find)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        var open = new Stack<string>([group]);
        while (open.TryPop(out var name))
        {
            foreach (var constraint in find(name)?.Constraints ?? [])
            {
                if (constraint.Kind != ConstraintKind.Apart && seen.Add(constraint.Group))
                    open.Push(constraint.Group);
            }
        }

        return seen;
    }

    /// <summary>The group starts after the named one, stops before it, and does not run without it.</summary>
    public bool Requires(Group group, GroupConstraint constraint) => constraint.Kind switch
    {
        ConstraintKind.With => !_unordered.Contains((group.Name, constraint.Group)),
        ConstraintKind.After => !IsOptional(constraint),
        _ => false,
    };

    public bool Requires(Group group, string other) => group.Constraints.Any(c => c.Group == other && Requires(group, c));
}
