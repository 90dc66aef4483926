using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live;

/// <summary>A node's newest report.</summary>
/// <param name="ArrivedAt">By this replica's clock.</param>
public sealed record HeardReport(NodeReport Report, DateTimeOffset ArrivedAt);
