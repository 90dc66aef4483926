using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Remedies;

/// <summary>What must change before the coordinator chooses a node for a group.</summary>
public static class CandidateRemedies
{
    /// <summary>For a candidate of a view's plan, which names the cause of a standby.</summary>
    public static Sentence? For(CandidateReport candidate)
    {
        var (reason, node) = (candidate.Reason, candidate.Node);
        return reason == "standby" ? StandbyCause.Remedy(candidate.Condition, node) : For(reason, node);
    }

    /// <summary>By <see cref="CandidateReport.Reason"/>. Null: nothing must change, or nobody can change it.</summary>
    public static Sentence? For(string reason, string node) => reason switch
    {
        "not-member" => ProblemRemedies.BringBack(node),
        "standby" => ProblemRemedies.BringOnline(node),
        "maintenance" => ProblemRemedies.EndMaintenance(node),
        "condition" or "host" => ProblemRemedies.FixCondition(node),
        "ping-lost" => ProblemRemedies.RestorePing(node),
        "not-preferred" => ProblemRemedies.AllowNode(node),
        "failed" => $"Fix the cause, then clear the fail count. If no other node is left, the cluster retries by itself.",
        "stopped-by-failure" => $"Fix the cause, then clear the fail count.",
        "stop-failed" => $"Stop the resource by hand and clear the fail count, or confirm that the node is off.",
        "promotion-score" => $"Wait until its copy is up to date.",
        "copy-elsewhere" => $"Stop the copy on the other node.",
        "no-role" => $"To let it hold VIPs, give it the role \"director\" in the topology.",
        "with" => $"Move the other group there first, or change the constraint.",
        "after" => $"Start the group that it waits for.",
        "apart" or "constraint" => $"Move the other group, or change the constraint.",
        "followers" => $"Make the node eligible for the colocated groups too.",
        "lower-score" => $"Raise its preference, or move the group there.",
        "disabled" => ProblemRemedies.EnableGroup,
        "unmanaged" => $"Turn unmanaged off in the topology.",
        _ => null,
    };
}
