using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>A machine that is about to join a cluster.</summary>
public sealed class NewNode
{
    /// <summary>As in <c>uname -n</c>.</summary>
    public string Name { get; set; } = "";

    public NodeRole Role { get; set; } = NodeRole.RealServer;

    /// <summary>By heartbeat path.</summary>
    public Dictionary<string, string> Addresses { get; } = new(StringComparer.Ordinal);

    /// <summary>With the role that a new node of this cluster most likely has.</summary>
    public static NewNode For(ClusterTopology topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var holdsVips = topology.Nodes.Any(n => n.Roles.Contains(NodeRole.Director));
        return new() { Role = topology.VirtualServices.Count > 0 ? NodeRole.RealServer : holdsVips ? NodeRole.Director : NodeRole.Member };
    }

    public static IReadOnlyList<ValidationProblem> NameErrors(FormProblems joined) => joined.Under(PointerIn(joined) + "/name");

    public static IReadOnlyList<ValidationProblem> AddressErrors(FormProblems joined, HeartbeatPath path)
    {
        var list = PointerIn(joined) + "/addresses";
        return DocumentEditor.Named(joined.Root, list, path.Name) is { } address ? joined.Under(address)
            : [.. joined.At(list).Where(missing => missing.Said?.Arguments.Contains(path.Name) == true)];
    }

    /// <summary>The topology with the node in it. A third voter turns the policy two-node into majority.</summary>
    public ClusterTopology JoinedTo(ClusterTopology topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var node = new Node
        {
            Name = Name.Trim(),
            Roles = [Role, .. Role == NodeRole.Member ? [] : new[] { NodeRole.Member }],
            Addresses = [.. topology.Paths.Where(p => Addresses.GetValueOrDefault(p.Name) is { Length: > 0 }).Select(p => new NodeAddress(p.Name, Addresses[p.Name].Trim()))],
        };
        var quorum = topology.Quorum.Policy is QuorumPolicy.TwoNode
            ? topology.Quorum with { Policy = QuorumPolicy.Majority, AcceptSplitRisk = false }
            : topology.Quorum;
        return topology with { Nodes = [.. topology.Nodes, node], Quorum = quorum };
    }

    private static string PointerIn(FormProblems joined) => $"/nodes/{joined.Root?["nodes"]?.AsArray().Count - 1}";
}
