using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model;

/// <summary>Maps node warnings, alerts and verdicts to troubleshooting topics, whose texts are <c>Fix_</c> plus the topic.</summary>
public static class RemedyTopics
{
    public static string OfWarning(string warning) => (warning ?? "").Split(' ')[0];

    public static string OfAlert(string kind) => kind == "cluster-silent" ? "agent-away" : kind;

    public static string OfVerdict(Verdict verdict)
    {
        ArgumentNullException.ThrowIfNull(verdict);
        return (verdict.Word == "degraded" ? verdict.Data.GetValueOrDefault("reason", "") : verdict.Word) switch
        {
            "blind" or "behind" => "agent-away",
            "address-nowhere" or "group-nowhere" => "group-down",
            "service-dead" or "server-lost" => "server-down",
            "split" => "node-lost",
            "not-balanced" => NodeWarning.NoIpvs,
            NodeFaults.Reason => verdict.Data.GetValueOrDefault("fault", ""),
            var word => word,
        };
    }
}
