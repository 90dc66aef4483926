using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>The network itself is down, as while a switch reboots. What a node then fails to reach says nothing about others.</summary>
public static class NetworkSilence
{
    /// <summary>Between two nodes, one loose cable looks the same.</summary>
    private const int FewestNodes = 3;

    public static bool IsTotal(ClusterView view) => !view.HasQuorum && view.Reports.Count >= FewestNodes && view.Reports.All(HearsNobody);

    private static bool HearsNobody(NodeReport report) => !report.IsObserving() && report.Peers.All(peer => !peer.Up);
}
