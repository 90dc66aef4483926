using System.Diagnostics.CodeAnalysis;

namespace ClusterPortal.Server.Data;

/// <summary>The traffic of one virtual service with all its real servers, in the minute or quarter of an hour from <c>At</c>.</summary>
/// <param name="Node">The director that measured a minute; empty for a quarter, which adds up all directors.</param>
/// <param name="Samples">Of two replicas' rows the one with more samples stays.</param>
[SuppressMessage("Performance", "CA1819", Justification = "a column")]
public sealed record TrafficRow(Guid ClusterId, string Service, DateTimeOffset At, string Node, int Samples, byte[] Content);
