using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>Where the topology lets a group run, whatever the state of the nodes.</summary>
internal static class Candidacy
{
    /// <summary>Whether the topology ever lets the node run the group: only then does it check conditions and run notify hooks.</summary>
    public static bool IsCandidate(ClusterTopology topology, Group group, string name) =>
        topology.Nodes.Any(n => n.Name == name) && Allows(group, name)
        && !(topology.Quorum.Policy == QuorumPolicy.Witness && topology.Quorum.Witness == name)
        && (!NeedsDirector(group) || topology.MayDirect(name));

    public static bool NeedsDirector(Group group) => group.Resources.Any(r => r is IpResource or DirectorResource);

    public static bool Allows(Group group, string node)
    {
        var preference = group.PreferenceOf(node);
        return preference is null ? !group.PreferredOnly : preference.Score >= 0;
    }
}
