using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model;

/// <summary>Single sign-on users have their password and roles at the identity provider. Only their names contain a colon.</summary>
internal static class ExternalUsers
{
    public static bool IsExternal(this PortalUser user) => user.Name.Contains(':', StringComparison.Ordinal);

    public static bool IsExternal(this UserInfo user) => user.Name.Contains(':', StringComparison.Ordinal);
}
