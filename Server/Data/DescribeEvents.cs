using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Data;

/// <summary>Makes the notices for events that wait to be sent.</summary>
/// <param name="earlier">The events of those kinds that were stored just before them.</param>
public delegate IReadOnlyList<Notice> DescribeEvents(IReadOnlyList<ClusterEvent> events, IReadOnlyList<ClusterEvent> earlier);
