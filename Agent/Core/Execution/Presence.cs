namespace ClusterPortal.Agent.Core.Execution;

/// <summary>What a group on this node can do for clients at this moment.</summary>
internal enum Presence
{
    /// <summary>It is starting, stopping or restarting behind an open VIP, so nobody knows.</summary>
    Partial,
    Serving,
    Absent,

    /// <summary>Absent, since a moment before the kernel said so.</summary>
    WithoutCarrier,
}
