using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>What a topology that someone sends takes from the stored one: its secrets, and a commitAlone that it omits.</summary>
public static class StoredValues
{
    /// <inheritdoc cref="TopologySecrets.Restore"/>
    public static (ClusterTopology Topology, IReadOnlyList<ValidationProblem> Problems) Restore(
        ClusterTopology edited, ClusterTopology? current)
    {
        var (restored, problems) = TopologySecrets.Restore(edited, current);
        return (current is null ? restored : WithCommitModes(restored, current), problems);
    }

    /// <summary>A file that omits the field must not change which commits a failover keeps.</summary>
    private static ClusterTopology WithCommitModes(ClusterTopology edited, ClusterTopology current)
    {
        var stored = current.Groups.SelectMany(group => group.Resources).OfType<OcfResource>()
            .Where(clone => clone.CommitAlone is not null).ToList();
        if (stored.Count == 0)
            return edited;
        return edited with { Groups = [.. edited.Groups.Select(group => group with { Resources = [.. group.Resources.Select(Keep)] })] };

        Resource Keep(Resource resource) => resource is OcfResource { Type: "pgsqlms", Coordinated: true, CommitAlone: null } clone
            ? clone with { CommitAlone = stored.Find(one => one.Name == clone.Name)?.CommitAlone }
            : resource;
    }
}
