using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live;

/// <summary>A node's newest report. Both times are by this replica's clock.</summary>
/// <param name="ConfirmedAt">When the agent last said that this is its state.</param>
public sealed record HeardReport(NodeReport Report, DateTimeOffset ArrivedAt, DateTimeOffset ConfirmedAt);
