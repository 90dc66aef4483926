using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Data;

/// <summary>
/// Rights as two values: the role for the whole portal, and the grants as JSON if any is limited to clusters. A replica of an older
/// version reads only the role, so it refuses a limited user instead of letting them into every cluster.
/// </summary>
public static class StoredRights
{
    public static string? GrantsOf(Rights rights)
    {
        return rights.Highest.Clusters is null ? null : StoredJson.Write(rights.Grants);
    }

    public static Rights Read(string role, string? grants) => grants is null ? new(role) : new(StoredJson.Read<Grant[]>(grants));
}
