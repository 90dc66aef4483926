using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Membership;

/// <summary>What the exclusion of a node would cost, for each of its groups. The sum decides between partitions with equal votes.</summary>
internal sealed class GroupStake
{
    /// <summary>The others would have to wait for the node's lease, or fence it.</summary>
    private const int Stopping = 1;

    /// <summary>
    /// Clients would lose the service. This outweighs all stops: a former owner that wakes from a hang is still stopping the groups that
    /// its successor serves.
    /// </summary>
    private const int InService = 1 << 14;

    private readonly (ImmutableArray<GroupEntry> Reports, int Sum)[] _ofPeers = new (ImmutableArray<GroupEntry>, int)[Roster.Capacity];

    /// <summary>Every evaluation asks for every peer, so a sum is kept while the peer repeats its reports.</summary>
    public int OfPeer(int peer, ImmutableArray<GroupEntry> reports)
    {
        if (_ofPeers[peer].Reports == reports)
            return _ofPeers[peer].Sum;
        var sum = 0;
        foreach (ref readonly var report in reports.AsSpan())
            sum += Of(report.State);
        _ofPeers[peer] = (reports, sum);
        return sum;
    }

    public static int Of(GroupState state) => state switch
    {
        GroupState.Stopped or GroupState.Failed => 0,
        GroupState.Stopping => Stopping,
        _ => InService,
    };
}
