using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>What each node checks for a group, and how soon a result counts.</summary>
public sealed class ConditionForm(IStringLocalizer words, ClusterTopology topology, TopologyPart part)
    : ChangeForm(words, part.In(topology))
{
    public override string Title => L.Say("Part_Edit_Title", ("name", part.Name));

    public override Sentence Why => $"Edit {part.Name}";

    public override string Introduction => L.Say("EditCondition_Text", ("group", part.Owner!.Name));

    public override IEnumerable<Question> Questions() =>
    [
        .. OfKind(),
        Ask("intervalMs", "Ask_Interval", AnswerKind.Seconds),
        Ask("timeoutMs", "Ask_Timeout", AnswerKind.Seconds) with { Placeholder = L.Say("Ask_Automatic") },
        Ask("fall", "AskCondition_fall", AnswerKind.Number),
        Ask("rise", "AskCondition_rise", AnswerKind.Number),
        Ask("weight", "Ask_Weight", AnswerKind.Number) with { IsFolded = true, Hint = L.Say("AskCondition_weight_Hint") },
    ];

    public override JsonObject ApplyTo(JsonObject document) => MergeInto(part.In(document));

    private Question[] OfKind() => Text("kind") switch
    {
        "tcp" => Endpoint(),
        "http" => [.. Endpoint(), Ask("request", "Ask_Path"), Ask("statuses", "AskCheck_statuses") with { Placeholder = "200-299" }],
        "check" => [.. new CheckQuestions(this).Method(), Ask("check/address", "Ask_Address") with { Placeholder = "127.0.0.1" }],
        "script" => [Ask("command", "AskCheck_command", AnswerKind.Command) with { IsRequired = true, Hint = L.Say("Ask_Command_Hint") }],
        "systemd" => [Required("unit")],
        var kind => [Required(kind)], // process, interface and file each have a field of their own name
    };

    private Question[] Endpoint() => [Ask("address", "Ask_Address"), Ask("port", "Ask_Port", AnswerKind.Number)];

    private Question Required(string field) => Ask(field, "AskCondition_" + field) with { IsRequired = true, Width = Question.Row };
}
