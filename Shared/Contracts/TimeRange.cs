namespace ClusterPortal.Shared.Contracts;

/// <param name="From">The start of the period.</param>
/// <param name="To">The end of the period.</param>
public sealed record TimeRange(DateTimeOffset From, DateTimeOffset To);
