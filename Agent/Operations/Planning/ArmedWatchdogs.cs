using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>The topology's rules cannot see watchdogs, which are settings of the agents. A plan has the nodes' reports.</summary>
internal static class ArmedWatchdogs
{
    /// <summary>Whether the warning says that a failover waits for an operator, although watchdogs make it automatic.</summary>
    public static bool Refute(ValidationProblem warning, ClusterTopology draft, ClusterView view) =>
        warning.Code == "waits-for-fencing" && draft.Quorum.NoQuorum == NoQuorumPolicy.Stop
        && draft.Quorum.Policy is not (QuorumPolicy.TwoNode or QuorumPolicy.Ping) && draft.Nodes.Count(node => node.Votes > 0) >= 3
        && draft.Groups.Where((_, i) => (warning.Pointer + "/").StartsWith($"/groups/{i}/", StringComparison.Ordinal))
            .Any(group => draft.Nodes.Where(node => Planner.IsCandidate(draft, group, node.Name))
                .All(node => view.ReportOf(node.Name)?.WatchdogMs > 0));
}
