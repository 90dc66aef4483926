using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>What a node knows at its start.</summary>
public sealed record NodeStart
{
    /// <value>This node's name in the topology.</value>
    public required string Name { get; init; }

    /// <value>The cluster's ID.</value>
    public Guid Cluster { get; init; }

    /// <value>Random, never used before.</value>
    public required ulong Incarnation { get; init; }

    /// <value>Identifies the kernel that holds the addresses: the same for all processes since its boot. 0: unknown.</value>
    public uint Boot { get; init; }

    public required ClusterTopology Topology { get; init; }

    public required long Revision { get; init; }

    public required ulong RevisionHash { get; init; }

    /// <inheritdoc cref="RevisionStored.Removed"/>
    public IReadOnlyList<string> Removed { get; init; } = [];

    /// <value>Null if there was none or it could not be read. Then initdead stands for the longest grant.</value>
    public StatePersisted? Persisted { get; init; }

    public bool Standby { get; init; }

    /// <value>From the previous process; null unless this is a planned restart.</value>
    public NodeHandover? Handover { get; init; }

    /// <value>
    /// Groups whose services an earlier incarnation left running; their addresses are gone. Empty where a watchdog is armed, because it
    /// would not be fed for them.
    /// </value>
    public IReadOnlyList<string> LeftRunning { get; init; } = [];

    /// <value>Groups with a deferred edit, and the resources that the earlier incarnation ran.</value>
    public IReadOnlyList<Group> Unedited { get; init; } = [];

    /// <value>They are stopped, or become blocked. The node votes and runs other groups meanwhile.</value>
    public IReadOnlyList<UnstoppedGroup> Unstopped { get; init; } = [];

    /// <value>
    /// Zero with a VIP filter. Otherwise, how long an address may outlast the lease; with safety strict, grants are that much longer.
    /// </value>
    public TimeSpan AddressesLinger { get; init; }

    /// <value>
    /// The timeout of the armed watchdog; zero: there is none. The driver feeds it only while the node allows that, because peers start
    /// this node's services once it has expired.
    /// </value>
    public TimeSpan Watchdog { get; init; }

    /// <value>For a prediction, which has no attributes: the clones whose primary reports synchronous standbys.</value>
    public IReadOnlyList<string> SynchronousClones { get; init; } = [];
}
