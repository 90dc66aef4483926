using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Membership;

/// <summary>What the exclusion of a node would cost, for each of its groups. The sum decides between partitions with equal votes.</summary>
internal static class GroupStake
{
    /// <summary>The others would have to wait for the node's lease, or fence it.</summary>
    private const int Stopping = 1;

    /// <summary>
    /// Clients would lose the service. This outweighs all stops: a former owner that wakes from a hang is still stopping the groups that
    /// its successor serves.
    /// </summary>
    private const int InService = 1 << 14;

    public static int Of(GroupState state) => state switch
    {
        GroupState.Stopped or GroupState.Failed => 0,
        GroupState.Stopping => Stopping,
        _ => InService,
    };
}
