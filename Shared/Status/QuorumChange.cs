using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// A configured quorum rule that the agents cannot adopt yet, so that they keep counting by the previous one. They leave a rule under which
/// any vote is enough only when every node is a member, and any other rule only when the members have quorum under the new one.
/// </summary>
/// <param name="WaitingFor">The nodes that are not members.</param>
/// <param name="Needed">Under the rule in force.</param>
/// <param name="Total">Under the rule in force.</param>
public sealed record QuorumChange(IReadOnlyList<string> WaitingFor, int Needed, int Total)
{
    /// <value>Both sides of a partition can have quorum under the rule in force.</value>
    public bool RisksSplitBrain => Needed * 2 <= Total;

    /// <summary>Null if the rule of <paramref name="topology"/> is in force, or is about to be.</summary>
    public static QuorumChange? Pending(ClusterStatus status, ClusterTopology topology) => Pending(ClusterView.Of(status), topology);

    public static QuorumChange? Pending(ClusterView view, ClusterTopology topology)
    {
        if (topology.Quorum is { Policy: QuorumPolicy.TwoNode or QuorumPolicy.Ping } or { NoQuorum: NoQuorumPolicy.Ignore })
            return null;
        var revision = view.Status.Cluster.Revision;
        if (view.Reports.FirstOrDefault(r => r.Membership.Quorate && r.RevisionNumber == revision)?.Membership is not { } counted)
            return null;
        // A node that reaches the portal may still have its heartbeats blocked, and that must not hide a risk of split-brain.
        var anyVote = counted.VotesNeeded * 2 <= counted.VotesTotal;
        var missing = topology.Nodes.Where(n => !counted.Partition.Contains(n.Name, StringComparer.Ordinal))
            .Where(n => anyVote || !view.IsReporting(n.Name)).ToList();
        var change = new QuorumChange([.. missing.Select(n => n.Name)], counted.VotesNeeded, counted.VotesTotal);
        var lacksQuorum = missing.Sum(n => n.Votes) * 2 >= topology.Nodes.Sum(n => n.Votes);
        return missing.Count > 0 && (change.RisksSplitBrain || lacksQuorum) ? change : null;
    }

    /// <summary>The topology with a quorum rule that decides as the one in force does, for simulations.</summary>
    public ClusterTopology InForce(ClusterTopology topology)
    {
        return RisksSplitBrain
            ? topology with { Quorum = new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true } }
            : topology with
            {
                Nodes = [.. topology.Nodes.Select(n => WaitingFor.Contains(n.Name, StringComparer.Ordinal) ? n with { Votes = 0 } : n)],
            };
    }
}
