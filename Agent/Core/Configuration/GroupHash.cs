using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>
/// The hash of a group's exclusive resources. Orders and reports carry it, because one name can stand for different addresses in two
/// revisions, and neither node need have the other's.
/// </summary>
public static class GroupHash
{
    private const uint Basis = 2_166_136_261;

    /// <summary>FNV-1a over the identities of the resources; never 0, which stands for no resources.</summary>
    public static uint Of(IReadOnlyList<Resource> resources)
    {
        var hash = Basis;
        foreach (var resource in resources)
            hash = With(hash, resource);
        return Math.Max(hash, 1);
    }

    /// <summary>How many resources of a running group stay untouched by a revision: all if it only appends, else none.</summary>
    public static int Kept(IReadOnlyList<Resource> running, IReadOnlyList<Resource> declared)
    {
        return RevisionHistory.SameRun(running, [.. declared.Take(running.Count)]) ? running.Count : 0;
    }

    /// <summary>The hash is that of a proper, non-empty prefix of the resources.</summary>
    internal static bool IsOfPrefix(uint holds, IReadOnlyList<Resource> resources) =>
        Covered(holds, resources) is > 0 and var count && count < resources.Count;

    /// <summary>How many of the first resources have this hash; 0: it is that of others.</summary>
    internal static int Covered(uint holds, IReadOnlyList<Resource> resources)
    {
        var hash = Basis;
        for (var i = 0; i < resources.Count; i++)
        {
            hash = With(hash, resources[i]);
            if (Math.Max(hash, 1) == holds)
                return i + 1;
        }

        return 0;
    }

    internal static uint Hash(string identity) => With(Basis, identity);

    private static uint With(uint hash, Resource resource) => With(hash, resource.Exclusive ? resource.Identity : "");

    private static uint With(uint hash, string identity)
    {
        foreach (var letter in identity)
            hash = (hash ^ letter) * 16_777_619;
        return (hash ^ '\n') * 16_777_619;
    }
}
