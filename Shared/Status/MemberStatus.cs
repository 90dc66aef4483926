using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>The status of a cluster as one node puts it together from the members' answers.</summary>
public static class MemberStatus
{
    /// <param name="reports">At least one. The first is that of the node that has asked.</param>
    public static ClusterStatus Of(ClusterTopology topology, IReadOnlyList<NodeReport> reports)
    {
        var (at, newest) = (reports[0].At, reports.MaxBy(report => report.RevisionNumber)!);
        return new()
        {
            Version = 0,
            At = at,
            SeenFrom = reports[0].Node,
            Cluster = new(Guid.Empty, topology.Name, newest.RevisionNumber, "", at),
            RevisionHash = newest.RevisionHash,
            Topology = topology,
            Nodes =
            [
                .. from node in topology.Nodes
                   let report = reports.FirstOrDefault(one => one.Node == node.Name)
                   select new NodeStatus
                   { Name = node.Name, Enrolled = true, Connected = report is not null, ReportedAt = at, Report = report },
            ],
        };
    }
}
