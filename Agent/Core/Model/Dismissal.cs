namespace ClusterPortal.Agent.Core.Model;

/// <summary>A later reason outranks an earlier one. The numbers are on disk.</summary>
public enum DismissalReason
{
    KeyRetired = 0,
    Revoked = 1,
    Removed = 2,
}

/// <summary>Why this node starts nothing. It is stored, so it outlasts a reboot.</summary>
/// <param name="By">The peer that said so; null: the portal.</param>
/// <param name="Revision">For a removal: a revision that does not name this node.</param>
public sealed record Dismissal(DismissalReason Reason, string? By, long Revision)
{
    /// <value>It is not in force during this <see cref="NodeStart.Boot"/>.</value>
    public uint? SparedBoot { get; init; }
}

/// <summary>The portal has revoked this agent, and has signed that in answer to a question of this process.</summary>
/// <param name="RemovedIn">A successor of this node's revision that no longer names it; 0: there is none.</param>
public sealed record PortalRevoked(long RemovedIn) : NodeInput;

/// <summary>The portal has welcomed this agent, and its keys are in use.</summary>
public sealed record PortalAccepted : NodeInput;

/// <summary>As much of a heartbeat as can be read without knowing its sender.</summary>
public sealed record HeartbeatHead(string Sender, ulong Incarnation, ulong Sequence, long Revision, ulong RevisionHash);

/// <summary>A member's answer to a heartbeat that it does not count. It echoes that heartbeat, so a replay has no effect.</summary>
/// <param name="To">The heartbeat's sender.</param>
/// <param name="Revision">The member's.</param>
/// <param name="KeyRetired">The member's revision names the node, but its key is retired. False: that revision does not name it.</param>
/// <param name="Serves">The member or one of its peers runs a group.</param>
public sealed record ExclusionNotice(
    string To, ulong Incarnation, ulong Sequence, string By, long Revision, bool KeyRetired, bool Serves) : NodeInput;
