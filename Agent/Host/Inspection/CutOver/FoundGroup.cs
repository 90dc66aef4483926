using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>A group of which something runs on this host.</summary>
/// <param name="Addresses">Its VIPs as they are set.</param>
/// <param name="Missing">The resources that do not run, or of which that is not certain.</param>
internal sealed record FoundGroup(Group Group, IReadOnlyList<InterfaceAddress> Addresses, IReadOnlyList<string> Missing)
{
    public bool IsComplete => Missing.Count == 0;
}
