using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>A group in the making: primitives that run together, or the primary role of a promotable clone.</summary>
internal sealed class Unit(string name, CibElement element, List<Primitive> members)
{
    public string Name { get; } = name;

    public CibElement Element { get; } = element;

    public List<Primitive> Members { get; } = members;

    public List<Resource> Resources { get; } = [];

    /// <value>It runs only on the nodes that have a score.</value>
    public bool IsOptIn { get; init; }

    public bool IsClone { get; init; }

    /// <value>Of a promotable clone: its primary role.</value>
    public Unit? Primary { get; set; }

    /// <value>By node. A missing node is one that no location of an opt-in cluster allows.</value>
    public Dictionary<string, int> Scores { get; } = new(StringComparer.Ordinal);

    public int Stickiness { get; set; }

    public bool Disabled { get; set; }

    public bool Unmanaged { get; init; }

    public List<Link> Links { get; } = [];

    public List<NodeCondition> Conditions { get; } = [];

    public bool Allows(string node) => Scores.GetValueOrDefault(node, -1) >= 0;

    public IEnumerable<Unit> Others(ConstraintKind kind) => Links.Where(l => l.Kind == kind).Select(l => l.Other);

    /// <summary>Whether a chain of such links leads to the target.</summary>
    public bool Reaches(Unit target, Func<Link, bool> along) => Reached(along).Contains(target);

    /// <summary>Itself, and all that chains of such links lead to.</summary>
    public HashSet<Unit> Reached(Func<Link, bool> along)
    {
        var seen = new HashSet<Unit> { this };
        var open = new Stack<Unit>(seen);
        while (open.TryPop(out var unit))
        {
            foreach (var link in unit.Links.Where(l => along(l) && seen.Add(l.Other)))
                open.Push(link.Other);
        }

        return seen;
    }
}
