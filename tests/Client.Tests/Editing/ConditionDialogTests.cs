using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Editing;

public sealed class ConditionDialogTests : DialogCircuit
{
    private static readonly NodeCondition[] Kinds =
    [
        new TcpCondition { Name = "proxy" },
        new HttpCondition { Name = "proxy", Request = "/health" },
        new ScriptCondition { Name = "proxy", Command = ["/usr/bin/true"] },
        new SystemdCondition { Name = "proxy", Unit = "haproxy.service" },
        new ProcessCondition { Name = "proxy", Process = "haproxy" },
        new InterfaceCondition { Name = "proxy", Interface = "eth1" },
        new FileCondition { Name = "proxy", Path = "/run/weight" },
        new CheckCondition { Name = "proxy", Check = new() { Type = CheckType.Connect, Port = 80 } },
    ];

    public static TheoryData<int> EachKind => [.. Enumerable.Range(0, Kinds.Length)];

    [Theory]
    [MemberData(nameof(EachKind))]
    public void The_dialog_of_a_check_changes_only_what_was_answered(int kind)
    {
        Store(With(Kinds[kind]));
        Edit(TopologyPart.Condition("lvs", "proxy"));
        Answer("fall", "7");
        AssertApplies(With(Kinds[kind] with { Fall = 7 }));
    }

    private static ClusterTopology With(NodeCondition condition) =>
        Start with { Groups = [Start.Groups[0] with { Conditions = [condition] }] };
}
