using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Data;

/// <summary>What an agent said last, for replicas that it is not connected to.</summary>
public sealed record SharedReport(Guid ClusterId, string Node, NodeReport Report);
