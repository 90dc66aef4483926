using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>Removes, starts or stops a part. There is nothing to ask.</summary>
public sealed class VerbForm(IStringLocalizer words, PartVerb verb, TopologyPart part) : ChangeForm(words, [])
{
    public override string Title => L.Say($"Part_{verb}_Title", ("name", part.Name));

    public override Sentence Why => verb switch
    {
        PartVerb.Remove => (Sentence)$"Remove {part.Name}",
        PartVerb.Start => $"Start {part.Name}",
        _ => $"Stop {part.Name}",
    };

    public override string Verb => Title;

    public override bool IsStaged => verb == PartVerb.Remove;

    public override IEnumerable<Question> Questions() => [];

    public override JsonObject ApplyTo(JsonObject document)
    {
        if (verb == PartVerb.Remove)
            part.RemoveFrom(document);
        else
            part.In(document)["disabled"] = verb == PartVerb.Stop;
        if (verb == PartVerb.Remove && part.List == "virtualServices")
            ServiceHolder.Release(document, part.Name);
        return document;
    }
}
