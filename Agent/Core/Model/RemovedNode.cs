using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>A node that the topology no longer names, and that may still run something.</summary>
/// <param name="Incarnation">Of its last report; 0: there was none.</param>
/// <param name="Sequence">Of that report.</param>
/// <param name="Resources">The keys of the resources that it may run.</param>
public sealed record RemovedNode(string Node, ulong Incarnation, ulong Sequence, IReadOnlyList<uint> Resources);
