namespace ClusterPortal.Shared.Contracts;

public sealed record TimeRange(DateTimeOffset From, DateTimeOffset To);
