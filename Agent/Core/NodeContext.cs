using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Fencing;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core;

/// <summary>What the parts of one node share: who it is, what is declared, whom it hears, and the step under way.</summary>
internal sealed class NodeContext
{
    private readonly Peer[] _peers = new Peer[Roster.Capacity];

    public NodeContext(NodeStart start, Roster roster)
    {
        Roster = roster;
        Incarnation = start.Incarnation;
        SetTopology(start.Topology, start.Revision);
        HasWatchdog = start.Watchdog > TimeSpan.Zero;
        Self = roster.Add(start.Name);
        foreach (var name in start.Persisted?.Grantees ?? [])
        {
            if (roster.Add(name) is >= 0 and var promised)
                Known = Known.With(promised);
        }

        Removed = new RemovedNodes(this, start.Persisted, start.Topology);
    }

    public RemovedNodes Removed { get; }

    public Roster Roster { get; }

    public int Self { get; }

    public ulong Incarnation { get; }

    public SentLog Sent { get; } = new();

    public ClusterTopology Topology { get; private set; } = null!;

    public long Revision { get; private set; }

    public RevisionHistory Composition { get; } = new();

    public GroupOrder Order { get; private set; } = null!;

    /// <summary>Whose votes count; set once, when the node is made.</summary>
    public Electorate Quorum { get; set; } = null!;

    /// <summary>Those of the topology of which a <see cref="PathLog"/> is kept.</summary>
    public int PathCount { get; private set; }

    public TimeSpan Keepalive { get; private set; }

    /// <summary>By ticks: the operators of <see cref="TimeSpan"/> go through floating point, and every packet asks.</summary>
    public TimeSpan HalfKeepalive => new(Keepalive.Ticks / 2);

    public TimeSpan Deadtime { get; private set; }

    /// <summary>The nodes of the topology, and those that it names no more whose votes still count.</summary>
    public NodeSet Nodes => _named | Quorum.Voters;

    /// <summary>These, and all that an earlier revision named, that a promise was given to or that others spoke of: one of them may still run something.</summary>
    public NodeSet Known { get; private set; }

    public Instant Now { get; set; }

    public Instant Started { get; init; }

    /// <summary>An operator's word, or the agent is about to end.</summary>
    public bool Standby { get; set; }

    public short PingScore { get; set; }

    /// <summary>The ping group of the quorum policy answers here.</summary>
    public bool ReachesPing { get; set; } = true;

    /// <summary>
    /// This node's own loop was late: what it did not hear meanwhile is no one's fault, and nobody is taken for dead before this moment.
    /// </summary>
    public Instant PatientUntil { get; set; } = Instant.Past;

    /// <summary>When the loop was late last.</summary>
    public Instant AwakeSince { get; set; } = Instant.Past;

    /// <summary>The driver has reported the node's conditions at least once.</summary>
    public bool HasConditions { get; set; }

    /// <summary>Something others must know at once.</summary>
    public bool Changed { get; set; }

    public List<Effect> Effects { get; set; } = [];

    public Peer Peer(int node) => _peers[node] ??= new Peer();

    /// <summary>Nodes heard both ways, without myself.</summary>
    public NodeSet Up { get; set; }

    public string Name(int node) => node >= 0 ? Roster[node] : "";

    public int Priority(int node) => Declared(node)?.Priority ?? int.MinValue;

    public Node? Declared(int node) => _declared[node];

    public Group? Group(string name) => Composition.Find(Revision, name);

    /// <summary>The groups that name this one in a constraint or are named by it, in the order of the topology.</summary>
    public IEnumerable<Group> Related(string group) => _related[group];

    private ILookup<string, Group> _related = null!;

    /// <summary>Some group of the topology has a resource of this identity.</summary>
    public bool Declares(Resource resource) => _identities.Contains(resource.Identity);

    private HashSet<string> _identities = [];

    private NodeSet _named;

    private readonly Node?[] _declared = new Node?[Roster.Capacity];

    public void SetTopology(ClusterTopology topology, long revision)
    {
        Topology = topology = EnabledResources.Of(topology);
        Revision = revision;
        Composition.Hold(revision, topology.Groups);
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

        PathCount = Math.Min(topology.Paths.Count, PathLog.Most);
        Keepalive = TimeSpan.FromMilliseconds(topology.Timing.KeepaliveMs);
        Deadtime = TimeSpan.FromMilliseconds(topology.Timing.DeadtimeMs);
        Known |= _named;
    }

    public void Learn(NodeSet voters) => Known |= voters;

    /// <summary>
    /// Others speak of a node that this one has never heard of: a newer revision names it, or names it no more. Who lost its disk may have promised it
    /// something.
    /// </summary>
    public void Learn(string stranger)
    {
        if (Roster.Add(stranger) is >= 0 and var index)
            Known = Known.With(index);
    }

    public bool HasWatchdog { get; }

    /// <summary>Nothing here is started, stopped or moved.</summary>
    public bool Maintenance => Declared(Self) is { Maintenance: true };

    public bool IsWitness(int node) => Topology.Quorum.Policy == QuorumPolicy.Witness && Topology.Quorum.Witness == Name(node);

    public bool CanBeFenced(int node) => Topology.FenceDevices.Any(device => device.Nodes.Contains(Name(node), StringComparer.Ordinal));

    /// <summary>The best of a set: highest priority, then first name.</summary>
    public int First(NodeSet nodes)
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

    public void Emit(string kind, EventSeverity severity, params ReadOnlySpan<(string Name, string Value)> data)
    {
        var particulars = new SortedList<string, string>(data.Length, StringComparer.Ordinal);
        foreach (var (name, value) in data)
            particulars[name] = value;
        Effects.Add(new EmitEvent(kind, severity, particulars));
    }

    public string Names(NodeSet nodes) => string.Join(", ", Roster.Names(nodes));

    /// <summary>Milliseconds with one decimal, as events carry them.</summary>
    public static string Ms(TimeSpan time) => time.TotalMilliseconds.ToString("0.0", System.Globalization.CultureInfo.InvariantCulture);

    public static string Text(long number) => number.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
