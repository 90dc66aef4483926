using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Commands;

/// <summary>Whom a recovery on this node would give up, and whether it may. The command and then the agent both judge that.</summary>
/// <param name="peers">The reports of the other nodes that this one hears.</param>
internal sealed class QuorumLoss(ClusterTopology topology, NodeReport own, IReadOnlyList<NodeReport> peers)
{
    public const string Verb = "recover";

    /// <summary>A shorter silence may be a switch that reboots.</summary>
    private const int ShortestSilenceMs = 10_000;

    public IReadOnlyList<string> Remaining { get; } = [own.Node, .. own.Peers.Where(peer => peer.Up).Select(peer => peer.Node)];

    public IReadOnlyList<string> Lost =>
        [.. topology.Nodes.Select(node => node.Name).Concat(own.Membership.Removed ?? []).Except(Remaining, StringComparer.Ordinal)];

    public IReadOnlyList<string> WithFenceDevice => [.. Lost.Where(node => FencePlan.Levels(topology, node).Count > 0)];

    /// <value>The rule in force counts votes of nodes that the topology no longer names.</value>
    public bool HasRemovedVoters => own.Membership.VotesTotal > topology.Nodes.Sum(node => node.Votes);

    private IEnumerable<NodeReport> Reports => peers.Prepend(own);

    private int SilenceMs => Math.Max(ShortestSilenceMs, topology.Timing.DeadtimeMs);

    private bool AwaitsRecords => Reports.SelectMany(report => report.Warnings)
        .Any(warning => WarningDescriptors.Of(warning).Code == NodeWarning.RecordsUnconfirmed);

    /// <summary>Null: the lost nodes may be given up.</summary>
    public string? Obstacle()
    {
        // Its records would outrank those of the nodes that have the data, and it could start nothing itself.
        if (topology.Groups.Count > 0 && !topology.Groups.Any(group => Planner.IsCandidate(topology, group, own.Node)))
            return $"{own.Node} only votes, and can run no group. Bring another node back, or run recover on one that has the data.";
        if (own.UptimeMs < SilenceMs)
            return $"The agent of {own.Node} has not listened for the other nodes long enough. Try again in {SilenceMs / 1_000} s.";
        if (own.Membership.Votes >= own.Membership.VotesNeeded && !AwaitsRecords)
            return $"{own.Node} has {own.Membership.Votes} of {own.Membership.VotesTotal} votes, which is enough. See status.";
        if (FindHeardNode() is var (listener, heard))
            return $"{heard} may still run: {listener} has received its heartbeats in the last {SilenceMs / 1_000} s.";
        if (!topology.Nodes.Any(node => node.Votes > 0 && Remaining.Contains(node.Name, StringComparer.Ordinal)))
            return "None of the remaining nodes has a vote. Give one of them a vote in the topology first.";
        return null;
    }

    private (string Listener, string Heard)? FindHeardNode()
    {
        foreach (var report in Reports)
        {
            var absent = report.Peers.Where(peer => !Remaining.Contains(peer.Node, StringComparer.Ordinal));
            if (absent.FirstOrDefault(peer => peer.LastHeardMs < SilenceMs || NodeCommands.Hears(report, peer.Node)) is { } heard)
                return (report.Node, heard.Node);
        }

        return null;
    }
}
