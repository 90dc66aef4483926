namespace ClusterPortal.Shared.Contracts;

/// <param name="Name">The user or token that is signed in.</param>
/// <param name="Role">viewer, operator or admin.</param>
public sealed record PortalUser(string Name, string Role)
{
    /// <value>The clusters to which the role is limited. Absent: the whole portal.</value>
    public IReadOnlyList<string>? Clusters { get; init; }

    /// <value>Lower roles elsewhere, from further groups of a single sign-on user.</value>
    public IReadOnlyList<Grant>? OtherRoles { get; init; }

    /// <value>When the caller's API token expires, if the portal warns of that already; otherwise absent.</value>
    public DateTimeOffset? TokenEndsAt { get; init; }

    public Rights ToRights() => new(Role, Clusters, OtherRoles);
}
