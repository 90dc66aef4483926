using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Relay;

/// <summary>The reports that an agent has collected for its command line.</summary>
/// <param name="Topology">As JSON, without secrets. Empty, for <c>status</c> alone: the node has none yet.</param>
internal sealed record MemberReports(string Topology, NodeReport Own, IReadOnlyList<NodeReport> Peers)
{
    /// <value>For status: the address of the portal and the state of that connection; null: there is none.</value>
    public string? Portal { get; init; }

    /// <value>For status: the problems of the handovers under way, with the times at which the agent first saw them.</value>
    public IReadOnlyList<ClusterProblem>? Handovers { get; init; }
}
