using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Failover;

/// <summary>
/// What a group holds exclusively, as one number that travels with each order: two revisions may mean different addresses by one name, and
/// neither side need hold the other's.
/// </summary>
public static class Holding
{
    /// <summary>FNV-1a over the identities of the resources; never 0, which means nothing.</summary>
    public static uint Of(IReadOnlyList<Resource> resources)
    {
        ArgumentNullException.ThrowIfNull(resources);
        var hash = 2_166_136_261;
        foreach (var resource in resources)
        {
            foreach (var letter in resource.Exclusive ? resource.Identity : "")
                hash = (hash ^ letter) * 16_777_619;
            hash = (hash ^ '\n') * 16_777_619;
        }

        return Math.Max(hash, 1);
    }
}
