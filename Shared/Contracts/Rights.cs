namespace ClusterPortal.Shared.Contracts;

/// <summary>What a user or token may do, and where. Only single sign-on gives one user several grants.</summary>
public sealed class Rights
{
    /// <summary>The role of somebody who has none here.</summary>
    public const string NoRole = "none";

    private static readonly string[] Order = [Roles.Viewer, Roles.Operator, Roles.Admin];

    public Rights(string role, IReadOnlyList<string>? clusters = null, IEnumerable<Grant>? others = null)
        : this([new Grant(role, clusters), .. others ?? []])
    {
    }

    public Rights(IEnumerable<Grant> grants)
    {
        var byRole = grants.ToLookup(g => g.Role, StringComparer.Ordinal);
        var (merged, covered) = (new List<Grant>(), new HashSet<string>(StringComparer.Ordinal));
        foreach (var role in Enumerable.Reverse(Order))
        {
            if (byRole[role].Any(g => g.Clusters is null))
            {
                merged.Add(new(role));
                break;
            }

            string[] names = [.. byRole[role].SelectMany(g => g.Clusters!).Where(covered.Add).Order(StringComparer.Ordinal)];
            if (names.Length > 0)
                merged.Add(new(role, names));
        }

        Grants = merged;
    }

    /// <value>The highest role first, without overlap, so equal rights have equal grants.</value>
    public IReadOnlyList<Grant> Grants { get; }

    /// <value>The role for all clusters and for the portal itself.</value>
    public string Everywhere => Grants is [.., { Clusters: null } last] ? last.Role : NoRole;

    /// <value>The highest role in any cluster.</value>
    public Grant Highest => Grants is [var first, ..] ? first : new(NoRole, []);

    /// <value>All but the highest; null if there are none.</value>
    public IReadOnlyList<Grant>? Others => Grants.Count > 1 ? [.. Grants.Skip(1)] : null;

    public static bool IsRole(string? role) => Array.IndexOf(Order, role) >= 0;

    /// <summary>Roles contain each other: an admin is an operator, an operator a viewer.</summary>
    public static bool Includes(string? role, string needed) =>
        IsRole(needed) && Array.IndexOf(Order, role) >= Array.IndexOf(Order, needed);

    public string RoleIn(string cluster) =>
        Grants.FirstOrDefault(g => g.Clusters?.Contains(cluster, StringComparer.Ordinal) != false)?.Role ?? NoRole;

    public bool Allows(string cluster, string role) => Includes(RoleIn(cluster), role);

    /// <summary>The clusters in which the holder has at least this role; null: all.</summary>
    public IReadOnlyList<string>? ClustersWith(string role) =>
        Includes(Everywhere, role) ? null : [.. Grants.Where(g => Includes(g.Role, role)).SelectMany(g => g.Clusters!)];
}
