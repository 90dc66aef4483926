using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Relay;

/// <summary>The reports that an agent has collected for its command line.</summary>
/// <param name="Topology">As JSON, without secrets.</param>
internal sealed record MemberReports(string Topology, NodeReport Own, IReadOnlyList<NodeReport> Peers);
