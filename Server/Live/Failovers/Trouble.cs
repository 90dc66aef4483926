using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>Why a group moved, and the event with which its timeline begins.</summary>
/// <param name="Cause">As in <see cref="FailoverStory.Cause"/>.</param>
internal sealed record Trouble(string Cause, ClusterEvent First)
{
    /// <summary>The owner was shut down, and so was the node that runs the group next.</summary>
    public const string Shutdown = "shutdown";

    /// <value>The peers had to notice that the owner was gone.</value>
    public bool IsSilence => Cause == OrderCause.NodeLost || First.Kind is EventKind.HeartbeatMissed or EventKind.NodeDead;
}
