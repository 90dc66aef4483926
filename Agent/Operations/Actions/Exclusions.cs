using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Why the coordinator's plan rules a node out for a group.</summary>
internal static class Exclusions
{
    public static Sentence Describe(CandidateReport candidate)
    {
        var node = candidate.Node;
        return candidate.Reason switch
        {
            "standby" => $"{node} is in standby",
            "maintenance" => $"{node} is in maintenance",
            "not-member" => $"{node} is not a member of the cluster now",
            "failed" => $"it has failed on {node}; clear its fail count",
            "condition" => $"the condition {candidate.Condition} fails on {node}",
            "host" when candidate.Condition == ConditionReport.ServedKind => $"it was not served on {node}; repair that and run cleanup",
            "host" when candidate.Condition == ConditionReport.ServersKind => $"{node} reaches no real server",
            "host" => $"{node} lacks something that the resource {candidate.Condition} needs",
            "no-role" or "not-preferred" => $"the topology does not allow it on {node}",
            "with" or "after" or "apart" or "followers" => $"a constraint keeps it off {node}",
            var reason => $"{node} is ruled out ({reason})",
        };
    }
}
