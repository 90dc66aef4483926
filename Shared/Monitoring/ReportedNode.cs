using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Monitoring;

/// <summary>A node with a current report.</summary>
public sealed record ReportedNode(string Cluster, string Name, NodeReport Report)
{
    public (string Name, string Value)[] Identify() => [("cluster", Cluster), ("node", Name)];
}
