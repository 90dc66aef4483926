namespace ClusterPortal.Shared.Contracts;

/// <summary>A role, and where it applies.</summary>
/// <param name="Role">viewer, operator or admin.</param>
/// <param name="Clusters">Cluster names. Absent: the whole portal.</param>
public sealed record Grant(string Role, IReadOnlyList<string>? Clusters = null)
{
    /// <summary>As the only entry of a request's list of clusters: the whole portal.</summary>
    public const string AllClusters = "*";
}
