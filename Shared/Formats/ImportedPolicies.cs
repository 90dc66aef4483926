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
        var policies = new Dictionary<string, TakeoverPolicy?>(StringComparer.Ordinal);
        // With a third voter the topology has no risk to accept, but the user has still accepted what heartbeat did.
        var accepted = topology with { Quorum = topology.Quorum with { AcceptSplitRisk = context.Request.AcceptSplitRisk } };
        var wouldWait = topology with { Quorum = topology.Quorum with { AcceptSplitRisk = true } };
        groups = groups.ConvertAll(g =>
            g.Takeover is null && !cluster.HadFencing ? g with { Takeover = GroupTakeover.ForImport(accepted, g) } : g);
        var open = groups.Where(g => g.Takeover is null
            && (GroupTakeover.MustChoose(topology, g) is not null || GroupTakeover.ForImport(wouldWait, g) is not null));
        foreach (var stack in open.GroupBy(g => Base(g, groups), StringComparer.Ordinal))
        {
            // A group that has an answer of its own is decided apart from its stack.
            var first = stack.FirstOrDefault(g => g.Name == stack.Key) ?? stack.First();
            foreach (var part in stack.GroupBy(
                g => context.Request.Answers.ContainsKey("takeover." + g.Name) ? g.Name : first.Name, StringComparer.Ordinal))
            {
                var policy = Takeover(topology, part.Key, [.. part], cluster, context);
                part.ToList().ForEach(g => policies[g.Name] = policy);
            }
        }

        return topology with { Groups = groups.ConvertAll(g => g with { Takeover = g.Takeover ?? policies.GetValueOrDefault(g.Name) }) };
    }

    /// <summary>The group with the primary role that this one runs on top of, and therefore moves with; otherwise itself.</summary>
    private static string Base(Group group, List<Group> groups)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        for (var at = group; at is not null && seen.Add(at.Name);)
        {
            if (at.Resources.Any(r => r is PrimaryResource))
                return at.Name;
            var next = at.Constraints.FirstOrDefault(c => c.Kind is ConstraintKind.With)?.Group;
            at = next is null ? null : groups.Find(g => g.Name == next);
        }

        return group.Name;
    }

    private static TakeoverPolicy? Takeover(ClusterTopology topology, string key, List<Group> stack, ImportedCluster cluster,
        ImportContext context)
    {
        var names = string.Join(" + ", stack.Select(g => g.Name));
        var data = stack.Select(g => GroupTakeover.MustChoose(topology, g)).FirstOrDefault(r => r is not null);
        var answer = context.Ask("takeover." + key, ImportQuestionKind.Choice, data is null
            ? (Sentence)$"When may {names} leave a lost node: after fencing, or after a timeout, at the risk of running twice?"
            : $"When may {names} leave a lost node: after fencing, or after a timeout, at the risk of corrupting {data.Name}?",
            required: false, suggested: "fencing", choices: ["fencing", "timeout"]);
        if (answer == "timeout")
            return TakeoverPolicy.Timeout;
        cluster.Notes.Add(ImportNote.Of("takeover-waits",
            $"After a power loss, {names} stays down until a fence device, a watchdog or an "
            + $"operator confirms that its node is off. To take over without that proof, answer takeover.{key} with timeout.")
            with
        { Differs = true });
        return null;
    }
}
