using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>How soon a silent node counts as lost, and whether groups move back.</summary>
public sealed class TimingForm(IStringLocalizer words, ClusterTopology topology)
    : ChangeForm(words, DocumentEditor.Of(new ClusterTopology { Name = "", Timing = topology.Timing, Failback = topology.Failback }))
{
    private static readonly Preset[] Presets = [new("fast", 200, 1_000), new("usual", 500, 2_000), new("patient", 1_000, 10_000)];

    public override string Title => L.Say("EditTiming_Title");

    public override string Introduction => L.Say("EditTiming_Text");

    public override Sentence Why => $"Change the timing and failback";

    public override string FoldTitle => L.Say("EditTiming_More");

    private JsonObject Times => Entry["timing"]!.AsObject();

    public override IEnumerable<Question> Questions()
    {
        yield return AskPreset();
        yield return Ask("failback/mode", "Ask_Failback") with { Choices = Choices("Choice_mode", "off", "on", "after") };
        if (Text("failback/mode") == "after")
            yield return Ask("failback/afterMs", "Ask_FailbackAfter", AnswerKind.Seconds) with { IsRequired = true };
        foreach (var time in (string[])["keepaliveMs", "deadtimeMs", "warntimeMs", "initdeadMs"])
        {
            yield return Ask("timing/" + time, "AskTiming_" + time, AnswerKind.Seconds) with
            {
                IsFolded = true,
                IsRequired = true,
                Write = seconds => WriteTime(time, seconds),
            };
        }

        yield return Ask("timing/holdMs", "AskTiming_holdMs", AnswerKind.Seconds) with { IsFolded = true, Placeholder = "60" };
    }

    public override JsonObject ApplyTo(JsonObject document) => MergeInto(document);

    private int Ms(string time) => int.CreateSaturating(AnswerText.Number(Times[time]) ?? 0);

    private Question AskPreset()
    {
        var timing = new Timing { KeepaliveMs = Ms("keepaliveMs"), DeadtimeMs = Ms("deadtimeMs") };
        var budget = FailoverBudget.Of(timing);
        var chosen = Array.Find(Presets, preset => preset.KeepaliveMs == timing.KeepaliveMs && preset.DeadtimeMs == timing.DeadtimeMs);
        var choices = Choices("TimingPreset", Presets.Select(preset => preset.Name)).ToList();
        if (chosen is null)
            choices.Add(new Choice("", L.Say("TimingPreset_own", ("time", L.Length(timing.DeadtimeMs)))));
        return Ask("preset", "Ask_Detection") with
        {
            Width = Question.Row,
            Choices = choices,
            Answer = chosen?.Name ?? "",
            Write = Choose,
            Hint = L.Say("EditTiming_Downtime", ("best", L.Downtime(budget.BestMs)), ("worst", L.Downtime(budget.WorstMs))),
        };
    }

    private void Choose(string name)
    {
        if (Array.Find(Presets, preset => preset.Name == name) is not { } chosen)
            return;
        Times["keepaliveMs"] = chosen.KeepaliveMs;
        Times["deadtimeMs"] = chosen.DeadtimeMs;
        Follow();
    }

    private void WriteTime(string time, string seconds)
    {
        DocumentEditor.Set(Times, "/" + time, AnswerText.ToValue(seconds, AnswerKind.Seconds));
        Follow();
    }

    /// <summary>Unless the user has set them, warntime and initdead keep their stored value as long as it fits the other times.</summary>
    private void Follow()
    {
        long keepalive = Ms("keepaliveMs");
        long deadtime = Ms("deadtimeMs");
        var warntime = topology.Timing.WarntimeMs;
        if (!WasTouched("timing/warntimeMs"))
            Times["warntimeMs"] = warntime > keepalive && warntime < deadtime ? warntime : (keepalive + deadtime) / 2;
        if (!WasTouched("timing/initdeadMs"))
            Times["initdeadMs"] = Math.Max(topology.Timing.InitdeadMs, deadtime);
    }

    private sealed record Preset(string Name, int KeepaliveMs, int DeadtimeMs);
}
