using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>What imported groups do when a resource or a node fails, where the files do not say.</summary>
internal static class ImportedPolicies
{
    private const int Failures = 3;
    private const int ExpiryMinutes = 10;

    public static ClusterTopology Apply(ClusterTopology topology, ImportedCluster cluster, ImportContext context)
    {
        var groups = topology.Groups.Select(group => cluster.OwnFailurePolicy ? group : group with
        {
            MigrationThreshold = group.MigrationThreshold == 1 ? Failures : group.MigrationThreshold,
            FailureTimeoutMs = group.FailureTimeoutMs == 0 ? ExpiryMinutes * 60_000 : group.FailureTimeoutMs,
        }).ToList();
        if (!cluster.OwnFailurePolicy
            && groups.Exists(g => g.Resources.Any(r => !r.EndsWithLease && r is not (RouteResource or RuleResource))))
        {
            cluster.Notes.Add(
                ImportNote.Of("monitored", $"Resources are now monitored. One that fails is restarted in place; its group moves "
                + $"after {Failures} failures, and failures expire after {ExpiryMinutes} minutes. "
                + $"Set monitorIntervalMs to 0 for a script that has no status action.") with
                { Differs = true });
        }
        return topology with { Groups = groups.ConvertAll(g => g.Takeover is null ? g with { Takeover = Takeover(topology, g, cluster, context) } : g) };
    }

    private static TakeoverPolicy? Takeover(ClusterTopology topology, Group group, ImportedCluster cluster, ImportContext context)
    {
        // With a third voter the topology has no risk to accept, but the user has still accepted what heartbeat did.
        var accepted = topology with { Quorum = topology.Quorum with { AcceptSplitRisk = context.Request.AcceptSplitRisk } };
        if (!cluster.HadFencing && GroupTakeover.ForImport(accepted, group) is { } policy)
            return policy;
        var data = GroupTakeover.MustChoose(topology, group);
        var wouldWait = topology with { Quorum = topology.Quorum with { AcceptSplitRisk = true } };
        if (data is null && GroupTakeover.ForImport(wouldWait, group) is null)
            return null;
        var answer = context.Ask("takeover." + group.Name, ImportQuestionKind.Choice, data is null
            ? (Sentence)$"When may {group.Name} leave a lost node: after fencing, or after a timeout, at the risk of running twice?"
            : $"When may {group.Name} leave a lost node: after fencing, or after a timeout, at the risk of corrupting {data.Name}?",
            required: false, suggested: "fencing", choices: ["fencing", "timeout"]);
        if (answer == "timeout")
            return TakeoverPolicy.Timeout;
        cluster.Notes.Add(ImportNote.Of("takeover-waits",
            $"After a power loss, {group.Name} stays down until a fence device, a watchdog or an "
            + $"operator confirms that its node is off. To take over without that proof, answer takeover.{group.Name} with timeout.")
            with
        { Differs = true });
        return null;
    }
}
