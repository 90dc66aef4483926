using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>What the other members report about themselves.</summary>
/// <param name="Silent">Members that send heartbeats but did not answer.</param>
internal sealed record PeerReports(IReadOnlyList<NodeReport> Reports, IReadOnlyList<string> Silent)
{
    public static PeerReports None { get; } = new([], []);

    /// <summary>Null: the node has no topology yet.</summary>
    public ClusterView? ViewFrom(NodeReport own, ClusterTopology? topology) =>
        topology is null ? null : ClusterView.Of(MemberStatus.Of(topology, [own, .. Reports]));
}
