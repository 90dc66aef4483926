using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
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

    /// <summary>The same after these nodes have lost power. Nothing has failed over.</summary>
    public static ClusterStatus Without(this ClusterStatus status, params string[] lost)
    {
        List<string> left = [.. status.Nodes.Select(n => n.Name).Except(lost, StringComparer.Ordinal)];
        return left.Aggregate(lost.Aggregate(status, (s, node) => s.WithNode(node, n => n with { Connected = false })),
            (s, node) => s.With(node, r => r with
            {
                Membership = r.Membership with { Partition = left, Votes = left.Count, Quorate = left.Count >= r.Membership.VotesNeeded },
                Peers = [.. r.Peers.Select(peer => peer with { Up = left.Contains(peer.Node) })],
            }));
    }

    /// <summary>The same with the sample topology's VIP.</summary>
    public static NodeReport Serving(this NodeReport report) =>
        report with { Addresses = [new() { Address = "192.0.2.100", Set = true, GateOpen = true }] };

    /// <summary>The same with the checks and the table of a director for which these real servers are down.</summary>
    public static NodeReport Directing(this NodeReport report, VirtualService service, params string[] down)
    {
        var fallback = service.Fallback is { } stand ? IpvsCompiler.FallbackKey(service, stand) : (IpvsDestinationKey?)null;
        var entry = IpvsCompiler.Compile(service, (_, server) => IsUp(IpvsCompiler.ServerName(service, server)));
        ServiceReport row = new()
        {
            Name = service.Name,
            Protocol = "TCP",
            Local = $"{service.Address}:{service.Port}",
            Scheduler = service.Scheduler,
            Destinations = [.. entry.Destinations.Select(d => new DestinationReport
            {
                Remote = IpvsCompiler.Endpoint(d.Key), Forward = "Route", Weight = d.Weight, Fallback = d.Key == fallback,
            })],
        };
        return report with
        {
            Table = new() { Kind = TableKind.Kernel, Services = [row] },
            Checks = [.. service.RealServers.Select(server => IpvsCompiler.ServerName(service, server)).Select(name =>
                new CheckReport { Service = service.Name, RealServer = name, State = IsUp(name) ? CheckState.Up : CheckState.Down })],
        };

        bool IsUp(string name) => !down.Contains(name, StringComparer.Ordinal);
    }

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
