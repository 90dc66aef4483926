using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>What a node knows at its start.</summary>
public sealed record NodeStart
{
    /// <value>This node's name in the topology.</value>
    public required string Name { get; init; }

    /// <value>Random, never used before.</value>
    public required ulong Incarnation { get; init; }

    /// <value>The same for all processes that set their addresses in one kernel since its boot, and another for any other; 0: not known.</value>
    public uint Boot { get; init; }

    public required ClusterTopology Topology { get; init; }

    public required long Revision { get; init; }

    public required ulong RevisionHash { get; init; }

    /// <value>From disk; null when there was none or it could not be read: then initdead stands for the longest promise.</value>
    public StatePersisted? Persisted { get; init; }

    public bool Standby { get; init; }

    /// <value>From the process whose place this one takes; null: a start like any other.</value>
    public NodeHandover? Handover { get; init; }

    /// <value>
    /// Groups whose services an earlier life of this agent left running, all of each; their addresses are gone. None where a watchdog is armed: it
    /// would not be fed for them.
    /// </value>
    public IReadOnlyList<string> LeftRunning { get; init; } = [];

    /// <value>They are stopped, or become blocked. The node votes and runs other groups meanwhile.</value>
    public IReadOnlyList<UnstoppedGroup> Unstopped { get; init; } = [];

    /// <value>Zero where the kernel has a gate. Else what the address's lifetime may outlast the lease by: others promise that much longer (safety strict).</value>
    public TimeSpan AddressesLinger { get; init; }

    /// <value>
    /// How long after it was fed last the armed watchdog resets this machine; zero: there is none. Fed only while
    /// <see cref="ClusterNode.MayFeedWatchdog"/> says so; others start this node's services when the time is over.
    /// </value>
    public TimeSpan Watchdog { get; init; }
}
