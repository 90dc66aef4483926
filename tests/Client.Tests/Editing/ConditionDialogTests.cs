using Bunit;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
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

    [Theory]
    [InlineData("/usr/bin/killall -0  haproxy", "/usr/bin/killall", "-0", "haproxy")]
    [InlineData("sh -c 'test -e \"/run/a b\"'", "sh", "-c", "test -e \"/run/a b\"")]
    [InlineData("grep --regexp=\"it's up\" a\\.b", "grep", "--regexp=it's up", "a\\.b")]
    [InlineData("echo it's", "echo", "it's")]
    [InlineData("sh\n-c\necho 'a b' | wc", "sh", "-c", "echo 'a b' | wc")]
    [InlineData("'/opt/my app/check'", "/opt/my app/check")]
    public void A_command_is_typed_on_one_line_or_with_a_line_for_each_argument(string typed, params string[] command)
    {
        Store(With(Kinds[2]));
        Edit(TopologyPart.Condition("lvs", "proxy"));
        Answer("command", typed);
        Answer("command", Field("command").GetAttribute("value") + "\n");
        AssertApplies(With(new ScriptCondition { Name = "proxy", Command = command }));
    }

    [Fact]
    public void A_second_editor_is_told_who_changed_what()
    {
        Store(With(Kinds[0]));
        Edit(TopologyPart.Condition("lvs", "proxy"));
        Answer("fall", "7");
        Portal.LaterRevisions.Add(new(13, Samples.Now, "bob", "be <patient>", new string('c', 64), 1));
        Portal.Refusal = new(Codes.PreconditionFailed, "");

        Button.Click();

        var theirs = Page.Find("dialog .theirs");
        Assert.Matches("(?s)Revision 13 by bob.*be <patient>.*50.*60", theirs.TextContent);
        Assert.DoesNotContain("ada", theirs.TextContent, StringComparison.Ordinal);
    }

    private static ClusterTopology With(NodeCondition condition) =>
        Start with { Groups = [Start.Groups[0] with { Conditions = [condition] }] };
}
