namespace ClusterPortal.Shared.Topology;

/// <summary>What code that handles all resources must know of one. Its kind and its fields decide.</summary>
[Flags]
public enum ResourceTraits
{
    None = 0,

    /// <summary>A second copy corrupts data, so a takeover requires fencing.</summary>
    HoldsData = 1,

    /// <summary>A status call on any node finds a copy that nobody ordered, and has no side effect.</summary>
    Probed = 2,

    /// <summary>It mounts a file system: it may write even if it is not exclusive, and may bring programs that others need.</summary>
    Mounts = 4,

    /// <summary>It runs a libvirt domain.</summary>
    VirtualMachine = 8,

    /// <summary>It starts no service, so it cannot create an interface that a later resource needs.</summary>
    NetworkOnly = 16,

    /// <summary>A route or rule. It writes no data, and the agent restores it in place when it disappears.</summary>
    RoutingEntry = 32,
}
