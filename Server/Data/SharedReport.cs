using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Data;

/// <summary>What an agent said last, for replicas that it is not connected to.</summary>
/// <param name="Report">Null: connected to a replica of the first release, and nothing reported yet.</param>
public sealed record SharedReport(Guid Replica, Guid ClusterId, string Node, NodeReport? Report);
