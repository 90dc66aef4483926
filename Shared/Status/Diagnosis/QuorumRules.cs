using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>The nodes do not form exactly one partition with quorum and a coordinator.</summary>
internal static class QuorumRules
{
    public const string VotersRemoved = "voters-removed";
    public const string PingUnreachable = "ping-unreachable";

    public static IEnumerable<Finding> Of(ClusterView view)
    {
        if (!view.HasQuorum)
            yield return DirectorRules.ServeEverything(view) ? NoQuorum(view) with { Severity = Warning } : NoQuorum(view);
        else if (Twice(view) is { } twice)
            yield return twice;
        if (Coordination.HeldUpBy(view.Status.Topology, view.Deciding) is [_, ..] nodes)
        {
            yield return Handovers.OfView(view, new(ProblemCode.NoCoordinator, Critical, SubjectKind.Cluster, "",
                $"The nodes have quorum but no coordinator, so nothing fails over. Held up by: {Names(nodes)}.",
                ProblemRemedies.CheckView)
            {
                Nodes = nodes,
                Suspects = nodes.SelectMany(node => Keys(node, NodeWarning.StateUnwritable, NodeWarning.DiskRefuses, NodeWarning.DiskLow)),
            });
        }

        if (QuorumChange.Pending(view, view.Status.Topology) is { } change)
        {
            // The reports do not tell whether the missing voters are new, or were given up by "recover", which leaves a majority rule.
            var start = ProblemRemedies.StartAgent(Names(change.WaitingFor));
            yield return new(ProblemCode.PreviousQuorumRule, change.RisksSplitBrain ? Warning : Info, SubjectKind.Cluster, "",
                $"The previous quorum rule still applies ({change.Needed} of {change.Total} votes needed).",
                change.RisksSplitBrain ? start : Sentence.Join([start, ProblemRemedies.ForgetBeforeReturn]))
            { Nodes = change.WaitingFor, Suspects = change.WaitingFor.SelectMany(Absence) };
        }
    }

    /// <summary>The agents need a quorum of the previous voters to agree on fewer, so removing too many stops the cluster.</summary>
    public static Finding NoQuorum(ClusterView view)
    {
        var (status, votes, needed) = (view.Status, view.Quorum!.Votes, view.Reports.Max(r => r.Membership.VotesNeeded));
        var configured = status.Topology.Nodes.Sum(n => n.Votes);
        var removed = view.Reports.All(r => r.RevisionNumber == status.Cluster.Revision && r.Membership.VotesTotal > configured);
        List<string> missing = [.. status.Nodes.Select(n => n.Name).Except(view.Quorum.Partition, StringComparer.Ordinal)];
        if (votes >= needed && status.Topology.Quorum is { Policy: Topology.QuorumPolicy.Ping, PingGroup: { } ping })
        {
            return new(ProblemCode.NoQuorum, Critical, SubjectKind.Cluster, "",
                $"No reporting node has quorum, because none reaches the ping group {ping}.",
                ProblemRemedies.RestorePingGroup(ping))
            {
                Data = [("votes", Number(votes)), ("needed", Number(needed)), ("reason", PingUnreachable), ("pingGroup", ping)],
                Suspects = [ClusterProblem.KeyOf(ProblemCode.PingGroupDown, "", ping)],
            };
        }

        var bringBack = ProblemRemedies.BringMissingBack(Some(missing));
        var remedy = removed ? ProblemRemedies.ResetVotes(Names(status.Nodes.Select(node => node.Name)))
            : NetworkSilence.IsTotal(view) ? ProblemRemedies.RestoreNetwork
            : missing.Exists(view.IsReporting) ? Sentence.Join([bringBack, ProblemRemedies.RestoreHeartbeats])
            : missing.Count > 0 ? Sentence.Join([bringBack, ProblemRemedies.GiveUpVoters])
            : ProblemRemedies.CheckQuorum;
        return new(ProblemCode.NoQuorum, Critical, SubjectKind.Cluster, "",
            $"No reporting node has quorum. Votes in the largest partition: {votes}; needed: {needed}.", remedy)
        {
            Nodes = missing,
            Data = [("votes", Number(votes)), ("needed", Number(needed)), ("reason", removed ? VotersRemoved : null)],
            Suspects = status.Nodes.SelectMany(node => Absence(node.Name)),
        };
    }

    /// <summary>Only the policies two-node and ping allow this. Each side then takes the other for lost.</summary>
    private static Finding? Twice(ClusterView view)
    {
        var (first, side) = (view.Deciding[0], view.Deciding[0].Membership.Partition.ToHashSet(StringComparer.Ordinal));
        return view.Deciding.Skip(1).FirstOrDefault(r => r.Membership.Partition is [_, ..] theirs && !side.Overlaps(theirs)) is { } other
            ? new(ProblemCode.QuorumTwice, Critical, SubjectKind.Cluster, "",
                $"{first.Node} and {other.Node} are partitioned from each other, and both have quorum.", ProblemRemedies.RestoreHeartbeats)
            { Nodes = [first.Node, other.Node] }
            : null;
    }
}
