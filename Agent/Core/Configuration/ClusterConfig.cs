using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>The current revision, indexed for the core. Nodes are indexes of the <see cref="Roster"/>.</summary>
internal sealed class ClusterConfig
{
    private const int MostNodesOfSmallCluster = 7;

    private readonly Node?[] _declared = new Node?[Roster.Capacity];
    private ILookup<string, Group> _related = null!;
    private HashSet<string> _identities = [with(StringComparer.Ordinal)];
    private NodeSet _named;
    private NodeSet _voters;
    private bool _hasSerialPath;

    public ClusterConfig(NodeStart start, Roster roster)
    {
        Roster = roster;
        SetTopology(start.Topology, start.Revision);
        Self = roster.Add(start.Name);
        foreach (var grantee in start.Persisted?.Grantees ?? [])
            Learn(grantee);
    }

    public Roster Roster { get; }

    public int Self { get; }

    /// <summary>Without its disabled resources.</summary>
    public ClusterTopology Topology { get; private set; } = null!;

    public long Revision { get; private set; }

    public RevisionHistory History { get; } = new();

    public GroupOrder Order { get; private set; } = null!;

    public TimeSpan Keepalive { get; private set; }

    /// <summary>In ticks, because the operators of <see cref="TimeSpan"/> use floating point and every packet needs this.</summary>
    public TimeSpan HalfKeepalive => new(Keepalive.Ticks / 2);

    public TimeSpan Deadtime { get; private set; }

    public TimeSpan Initdead => TimeSpan.FromMilliseconds(Topology.Timing.InitdeadMs);

    /// <summary>The heartbeat paths that an <see cref="Echo"/> can describe.</summary>
    public int PathCount => Math.Min(Topology.Paths.Count, Echo.MostPaths);

    /// <summary>Every heartbeat goes to all nodes on all paths, so large clusters and serial lines get fewer extra ones.</summary>
    public bool HeartbeatsAreCheap => Nodes.Count <= MostNodesOfSmallCluster && !_hasSerialPath;

    /// <summary>The nodes of the topology, and removed ones whose votes still count.</summary>
    public NodeSet Nodes => _named | _voters;

    /// <summary>Every node that may still run something: those of earlier revisions, grantees, and nodes that a peer mentions.</summary>
    public NodeSet Known { get; private set; }

    /// <summary>This node is in maintenance, so nothing on it is started, stopped or moved.</summary>
    public bool Maintenance => Declared(Self) is { Maintenance: true };

    public string Name(int node) => node >= 0 ? Roster[node] : "";

    public string Names(NodeSet nodes) => string.Join(", ", Roster.Names(nodes));

    public Node? Declared(int node) => _declared[node];

    public int Priority(int node) => Declared(node)?.Priority ?? int.MinValue;

    public bool IsWitness(int node) => Topology.Quorum.Policy == QuorumPolicy.Witness && Topology.Quorum.Witness == Name(node);

    public bool CanBeFenced(int node) => Topology.FenceDevices.Any(device => device.Nodes.Contains(Name(node), StringComparer.Ordinal));

    /// <summary>It has fence devices, and none of them is set to leave it off.</summary>
    public bool IsRestartedByFencing(int node) => CanBeFenced(node) && Topology.FenceDevices.All(device =>
        !device.Nodes.Contains(Name(node), StringComparer.Ordinal)
        || device is { Action: FenceAction.Reboot, AgentAction: null or "reboot" });

    /// <summary>The node with the highest priority, then the first name; -1 for an empty set.</summary>
    public int Best(NodeSet nodes)
    {
        var best = -1;
        foreach (var node in nodes)
        {
            if (best < 0 || Priority(node) > Priority(best)
                || (Priority(node) == Priority(best) && string.CompareOrdinal(Name(node), Name(best)) < 0))
                best = node;
        }

        return best;
    }

    public Group? Group(string name) => History.Find(Revision, name);

    /// <summary>The groups that name this one in a constraint or are named by it, in the order of the topology.</summary>
    public IEnumerable<Group> Related(string group) => _related[group];

    /// <summary>Some group of the topology has a resource of this identity.</summary>
    public bool Declares(Resource resource) => _identities.Contains(resource.Identity);

    public void SetTopology(ClusterTopology topology, long revision)
    {
        Topology = topology = EnabledResources.Of(topology);
        Revision = revision;
        History.Add(revision, topology.Groups);
        _identities = topology.Groups.SelectMany(group => group.Resources).Select(r => r.Identity).ToHashSet(StringComparer.Ordinal);
        Order = new GroupOrder(topology.Groups, Group);
        var constrained = topology.Groups.SelectMany(group => group.Constraints.Select(c => (From: group.Name, To: c.Group))).ToList();
        _related = topology.Groups
            .SelectMany(group => constrained
                .Where(c => c.From == group.Name || c.To == group.Name)
                .Select(c => (Other: c.From == group.Name ? c.To : c.From, Group: group)))
            .ToLookup(pair => pair.Other, pair => pair.Group, StringComparer.Ordinal);
        Array.Clear(_declared);
        _named = NodeSet.None;
        foreach (var node in topology.Nodes)
        {
            if (Roster.Add(node.Name) is >= 0 and var index)
            {
                _declared[index] = node;
                _named = _named.With(index);
            }
        }

        Keepalive = TimeSpan.FromMilliseconds(topology.Timing.KeepaliveMs);
        Deadtime = TimeSpan.FromMilliseconds(topology.Timing.DeadtimeMs);
        _hasSerialPath = topology.Paths.Any(path => path.Kind == PathKind.Serial);
        Known |= _named;
    }

    public void SetVoters(NodeSet voters) => (_voters, Known) = (voters, Known | voters);

    /// <summary>A node that this revision may not name. If this node has lost its disk, it may have forgotten a grant to it.</summary>
    public void Learn(string node)
    {
        if (Roster.Add(node) is >= 0 and var index)
            Known = Known.With(index);
    }
}
