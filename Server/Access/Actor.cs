using System.Security.Claims;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Access;

/// <summary>Who acts: a user or an API token.</summary>
/// <param name="Role">The role for what is being asked: in one cluster, or for the whole portal.</param>
public sealed record Actor(string Name, string Role)
{
    private const string GrantsClaim = "grants";

    public Rights Rights { get; private init; } = new(Role);

    public bool Has(string role) => Rights.Includes(Role, role);

    public Actor In(string cluster) => this with { Role = Rights.RoleIn(cluster) };

    /// <summary>For what is marked <see cref="FiltersClusters"/>.</summary>
    public Actor InAnyCluster() => this with { Role = Rights.Highest.Role };

    public PortalUser ToUser() => new(Name, Rights.Highest.Role) { Clusters = Rights.Highest.Clusters, OtherRoles = Rights.Others };

    /// <summary>
    /// With the role for the whole portal, which is none for somebody limited to clusters. Null when nobody is signed in.
    /// </summary>
    public static Actor? Of(ClaimsPrincipal user)
    {
        return user.Identity is { IsAuthenticated: true, Name: { } name } && user.FindFirstValue(ClaimTypes.Role) is { } role
            ? new(name, role) { Rights = StoredRights.Read(role, user.FindFirstValue(GrantsClaim)) }
            : null;
    }

    /// <summary>With the role for the request's endpoint. A route that names no cluster needs a role for the whole portal.</summary>
    public static Actor? For(HttpContext http, ClaimsPrincipal user)
    {
        if (Of(user) is not { } actor)
            return null;
        // No endpoint: the API's description, or a 404.
        if (http.GetEndpoint() is not { } endpoint || endpoint.Metadata.GetMetadata<FiltersClusters>() is not null)
            return actor.InAnyCluster();
        return ClusterOf(http) is { } cluster ? actor.In(cluster) : actor;
    }

    public static string? ClusterOf(HttpContext http) => http.GetRouteValue("cluster") as string;

    /// <summary>The claims that <see cref="Of"/> reads.</summary>
    public static IEnumerable<Claim> ClaimsOf(Guid id, string name, Rights rights)
    {
        Claim[] always =
            [new(ClaimTypes.NameIdentifier, id.ToString("D")), new(ClaimTypes.Name, name), new(ClaimTypes.Role, rights.Everywhere)];
        return StoredRights.GrantsOf(rights) is { } grants ? [.. always, new(GrantsClaim, grants)] : always;
    }
}
