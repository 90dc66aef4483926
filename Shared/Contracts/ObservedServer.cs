namespace ClusterPortal.Shared.Contracts;

/// <param name="RealServer">The server, as address:port.</param>
/// <param name="Checked">When the portal had results of its health check, oldest first.</param>
public sealed record ObservedServer(string RealServer, IReadOnlyList<TimeRange> Checked);
