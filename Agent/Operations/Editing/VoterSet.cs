using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>Decides when a commit moves <see cref="ClusterHead.VotersSince"/>: the votes or the quorum rule have changed.</summary>
public static class VoterSet
{
    public static bool Differs(ClusterTopology a, ClusterTopology b)
    {
        return a.Quorum with { AcceptSplitRisk = b.Quorum.AcceptSplitRisk } != b.Quorum || !Of(a).SequenceEqual(Of(b));
    }

    private static IEnumerable<(string, int)> Of(ClusterTopology topology) =>
        topology.Nodes.Where(n => n.Votes > 0).Select(n => (n.Name, n.Votes)).OrderBy(v => v.Name, StringComparer.Ordinal);
}
