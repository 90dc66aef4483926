using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model;

/// <summary>What votes and policy mean when nodes are lost (docs/dev/protocol.md).</summary>
/// <param name="Needed">Votes that make quorum.</param>
/// <param name="Bearable">So many nodes may be lost at once, whichever they are.</param>
/// <param name="Exclusive">Two halves of a split network never both run.</param>
public sealed record QuorumBudget(int Total, int Needed, int Bearable, bool Exclusive)
{
    public static QuorumBudget Of(ClusterTopology topology)
    {
        var votes = topology.Nodes.Select(n => n.Votes).Where(v => v > 0).OrderDescending().ToList();
        var any = topology.Quorum.Policy is QuorumPolicy.TwoNode or QuorumPolicy.Ping || topology.Quorum.NoQuorum == NoQuorumPolicy.Ignore;
        var (total, left, bearable) = (votes.Sum(), votes.Sum(), 0);
        var needed = any ? 1 : (total / 2) + 1;
        while (bearable < votes.Count && left - votes[bearable] >= needed)
            left -= votes[bearable++];
        return new QuorumBudget(total, needed, bearable, !any);
    }
}
