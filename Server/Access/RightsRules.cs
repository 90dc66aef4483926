using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Access;

/// <summary>Checks a role and its list of clusters. A cluster need not exist yet.</summary>
public static class RightsRules
{
    private const int MaxClusters = 1_000;
    private const int MaxName = 64;

    public static Sentence OutsideLimit => $"Your access is limited to certain clusters and does not include this.";

    /// <param name="clusters">Null or <c>["*"]</c>: the whole portal. An empty list is refused, because it could mean none or all.</param>
    public static Answer<Rights> Parse(string? role, IReadOnlyList<string>? clusters)
    {
        if (!Rights.IsRole(role))
            return Answers.Invalid<Rights>(
                "/role", "unknown-role", $"\"{role}\" is not a valid role. Use {Roles.Viewer}, {Roles.Operator} or {Roles.Admin}.");
        if (clusters is null or [Grant.AllClusters])
            return Answers.Ok(new Rights(role!));
        return clusters.Count is > 0 and <= MaxClusters && clusters.All(IsClusterName)
            ? Answers.Ok(new Rights(role!, clusters))
            : Answers.Invalid<Rights>("/clusters", "bad-clusters",
                $"List 1 to {MaxClusters} cluster names (letters, digits, dots and hyphens), or only * for all clusters.");
    }

    private static bool IsClusterName(string? name) =>
        name is { Length: > 0 and <= MaxName } && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-');
}
