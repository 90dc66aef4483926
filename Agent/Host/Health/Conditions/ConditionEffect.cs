using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>What a condition's verdict means for placement, by keepalived's rules.</summary>
public static class ConditionEffect
{
    /// <param name="verdict">Null: no result yet. It then has the weight of a pass, so that a slow script does not cost its node the
    /// group.</param>
    public static ConditionReport Of(string group, NodeCondition condition, Reading? verdict)
    {
        var (passes, sign) = (verdict?.Passes ?? true, condition.Reverse ? -1 : 1);
        var (rulesOut, weight) = (condition, verdict) switch
        {
            ({ Weight: 0 }, _) => (verdict is not null && passes == condition.Reverse, 0L),
            (FileCondition, _) when (verdict?.Value ?? 0) * condition.Weight * sign is var product =>
                (product < FileCondition.LowestWeight, product),
            _ => (false, passes == condition.Weight > 0 ? (long)condition.Weight * sign : 0),
        };
        return new ConditionReport
        {
            Group = group,
            Name = condition.Name,
            Kind = Kind(condition),
            State = verdict is null ? ConditionState.Pending
                : Fails(condition, passes, rulesOut, weight) ? ConditionState.Failing : ConditionState.Passing,
            RulesOut = rulesOut,
            Weight = (int)Math.Clamp(weight, -Eligibility.MostWeight, Eligibility.MostWeight),
            Detail = Sentence.TextOrNull(verdict?.Detail) ?? "",
            CertificateBegins = verdict?.Certificate?.Begins,
            CertificateEnds = verdict?.Certificate?.Ends,
        };
    }

    /// <summary>Failing is the state that is worse for the node, whichever way the condition is turned.</summary>
    private static bool Fails(NodeCondition condition, bool passes, bool rulesOut, long weight) =>
        condition is FileCondition ? rulesOut || weight < 0 : passes == condition.Reverse;

    private static string Kind(NodeCondition condition) => condition switch
    {
        ScriptCondition => "script",
        ProcessCondition => "process",
        SystemdCondition => "systemd",
        InterfaceCondition => "interface",
        TcpCondition => "tcp",
        HttpCondition => "http",
        CheckCondition => "check",
        _ => "file",
    };
}
