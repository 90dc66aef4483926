using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model;

/// <summary>Maps node warnings, alerts and verdicts to troubleshooting topics, whose texts are <c>Fix_</c> plus the topic.</summary>
public static class RemedyTopics
{
    public static string OfWarning(string warning) => (warning ?? "").Split(' ')[0];

    public static string OfVerdict(Verdict verdict)
    {
        ArgumentNullException.ThrowIfNull(verdict);
        var word = verdict.Word == "degraded" ? verdict.Data.GetValueOrDefault("reason", "") : verdict.Word;
        return word == "node-fault" ? verdict.Data.GetValueOrDefault("fault", "") : OfCode(word);
    }

    /// <summary>For a problem's code, an alert's kind or a verdict's word.</summary>
    public static string OfCode(string code) => code switch
    {
        "blind" or "behind" or ProblemCode.ClusterSilent or ProblemCode.RevisionBehind => "agent-away",
        "group-nowhere" or ProblemCode.AddressNowhere or ProblemCode.CloneIncomplete => "group-down",
        ProblemCode.ServiceDead or ProblemCode.ServerLost => "server-down",
        "split" or ProblemCode.NodePartitioned => "node-lost",
        ProblemCode.GroupTwice or ProblemCode.QuorumTwice => "address-twice",
        ProblemCode.NodeStandby or ProblemCode.NodeMaintenance => "no-standby",
        ProblemCode.GroupIncomplete => ProblemCode.GroupFailed,
        ProblemCode.ConditionFailed => "condition",
        ProblemCode.GroupPinned => "on-standby",
        ProblemCode.NotBalanced => NodeWarning.NoIpvs,
        _ => code,
    };
}
