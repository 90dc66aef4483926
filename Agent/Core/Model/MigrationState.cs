namespace ClusterPortal.Agent.Core.Model;

/// <summary>A node's part in a live migration. The numbers are on the wire.</summary>
public enum MigrationState
{
    None = 0,

    /// <summary>The target reports the group as starting, and waits for the paused copy.</summary>
    Awaiting = 1,

    /// <summary>The source runs the machine and copies it.</summary>
    Sending = 2,

    /// <summary>The copy is complete, and the source will not run the machine again: the target may resume it.</summary>
    Sent = 3,

    /// <summary>Whatever the target has received is stale.</summary>
    Failed = 4,
}
