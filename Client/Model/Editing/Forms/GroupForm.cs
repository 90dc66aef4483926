using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>Where a group prefers to run, and when it moves.</summary>
public sealed class GroupForm(IStringLocalizer words, ClusterTopology topology, TopologyPart part) : ChangeForm(words, part.In(topology))
{
    private const int Lead = 100;

    public override string Title => L.Say("Part_Edit_Title", ("name", part.Name));

    public override Sentence Why => $"Edit {part.Name}";

    public override IEnumerable<Question> Questions()
    {
        var nodes = topology.Nodes.Where(node => node.Name != topology.Quorum.Witness).Select(node => new Choice(node.Name, node.Name));
        yield return Ask("preferences", "Ask_Preferred") with
        {
            Choices = [new("", L.Say("Ask_Preferred_None")), .. nodes],
            Answer = Favourite()?.Text("node") ?? "",
            Write = Prefer,
        };
        yield return Ask("migrationThreshold", "Ask_MoveAfter", AnswerKind.Number);
        yield return Ask("failback/mode", "Ask_Failback") with
        {
            Choices = [new("", L.Say("Ask_Failback_Cluster")), .. Choices("Choice_mode", "off", "on", "after")],
            Write = mode => WriteOptional("failback", "mode", AnswerText.ToValue(mode, AnswerKind.Text)),
        };
        if (Text("failback/mode") == "after")
            yield return Ask("failback/afterMs", "Ask_FailbackAfter", AnswerKind.Seconds) with { IsRequired = true };
    }

    public override JsonObject ApplyTo(JsonObject document) => MergeInto(part.In(document));

    private static long Score(JsonNode? preference) => AnswerText.Number(preference?["score"]) ?? 0;

    private JsonObject? Favourite() => Entry.All("preferences").Where(preference => Score(preference) > 0).MaxBy(Score);

    /// <summary>Two ranked nodes swap their scores, because the weights of conditions are tuned to the distance between them.</summary>
    private void Prefer(string node)
    {
        Entry["preferences"] = Opened["preferences"]!.DeepClone();
        if (node.Length == 0)
        {
            foreach (var preference in Entry.All("preferences").Where(preference => Score(preference) > 0))
                preference["score"] = 0;
            return;
        }

        var favourite = Favourite();
        var best = Score(favourite);
        var chosen = Entry.All("preferences").FirstOrDefault(preference => preference.Text("node") == node)
            ?? Entry.AddCopy("preferences", new JsonObject { ["node"] = node });
        if (chosen == favourite)
            return;
        if (favourite is not null)
            favourite["score"] = Math.Max(0, Score(chosen));
        chosen["score"] = best;
        if (Favourite() != chosen)
            chosen["score"] = best + Lead;
    }
}
