using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>A pair whose VIP follows HAProxy.</summary>
public static class SamplesChecked
{
    /// <param name="failing">The node on which HAProxy is down; empty for none.</param>
    public static ClusterStatus Pair(string failing = "")
    {
        var pair = SamplesShapes.Pair();
        var group = pair.Topology.Groups[0] with { Conditions = [new TcpCondition { Name = "haproxy" }] };
        var status = pair.Calm() with { Topology = pair.Topology with { Groups = [group] } };
        return status.WithAll(report => report with { Conditions = [Result(group, report.Node == failing)] });
    }

    private static ConditionReport Result(Group group, bool fails) => new()
    {
        Group = group.Name,
        Name = "haproxy",
        Kind = "tcp",
        State = fails ? ConditionState.Failing : ConditionState.Passing,
        RulesOut = fails,
        Detail = fails ? Sentence.Text($"connection refused") : Sentence.Text($"connected"),
    };
}
