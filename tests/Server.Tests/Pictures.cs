using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests;

/// <summary>Snapshots of a healthy cluster, made without one.</summary>
public static class Pictures
{
    public static readonly DateTimeOffset Now = new(2026, 12, 18, 10, 0, 0, TimeSpan.Zero);

    /// <summary>Everybody hears everybody, and every group runs on <paramref name="owner"/>.</summary>
    public static ClusterStatus Healthy(ClusterTopology topology, string owner) => new()
    {
        Version = 1,
        At = Now,
        Cluster = new ClusterInfo(Guid.Empty, topology.Name, 1, "\"1-0\"", Now),
        Topology = topology,
        Nodes = [.. topology.Nodes.Select(n => new NodeStatus { Name = n.Name, Enrolled = true, Connected = true, ReportedAt = Now, Report = Report(topology, n.Name, owner) })],
    };

    /// <summary>The same with one node's report changed.</summary>
    public static ClusterStatus With(this ClusterStatus status, string node, Func<NodeReport, NodeReport> change) =>
        status.WithNode(node, n => n with { Report = change(n.Report!) });

    public static ClusterStatus WithNode(this ClusterStatus status, string node, Func<NodeStatus, NodeStatus> change) =>
        status with { Nodes = [.. status.Nodes.Select(n => n.Name == node ? change(n) : n)] };

    /// <summary>The same with the sample topology's VIP.</summary>
    public static NodeReport Serving(this NodeReport report) =>
        report with { Addresses = [new() { Address = "192.0.2.100", Set = true, GateOpen = true }] };

    public static NodeReport Report(ClusterTopology topology, string node, string owner, long revision = 1, long sequence = 1)
    {
        var names = topology.Nodes.Select(n => n.Name).Order(StringComparer.Ordinal).ToList();
        var votes = topology.Nodes.Sum(n => n.Votes);
        return new()
        {
            Node = node,
            Incarnation = "1",
            Sequence = sequence,
            At = Now,
            AgentVersion = "test",
            RevisionNumber = revision,
            Membership = new MembershipReport { Partition = names, Votes = votes, VotesNeeded = (votes / 2) + 1, VotesTotal = votes, Quorate = true, Coordinator = owner, ViewInstalled = true, ViewMembers = names, MayRun = true },
            Peers = [.. names.Where(n => n != node).Select(n => new PeerReport { Node = n, Up = true })],
            Groups = [.. topology.Groups.Select(g => new GroupReport { Group = g.Name, State = node == owner ? GroupState.Started : GroupState.Stopped })],
        };
    }
}
