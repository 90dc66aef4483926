using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>A piece of a topology that is too long for the editor, as YAML: one service, or everything but the services.</summary>
public sealed class ExcerptForm : ChangeForm
{
    private readonly Func<JsonObject, JsonObject> _find;
    private string _text;
    private string _mistake = "";

    private ExcerptForm(IStringLocalizer words, string name, ClusterTopology excerpt, Func<JsonObject, JsonObject> find)
        : base(words, find(DocumentEditor.Read(SparseJson.Write(excerpt))!))
    {
        Title = words.Say("Part_Edit_Title", ("name", name));
        Why = $"Edit {name}";
        _find = find;
        _text = Yaml.FromJson(Entry.ToJsonString());
    }

    public override string Title { get; }

    public override Sentence Why { get; }

    public override string Introduction => IsTooLong ? L.Say("Excerpt_TooLong") : "";

    private bool IsTooLong => _text.Length > DocumentEditor.MaxTyped;

    public static ExcerptForm OfService(IStringLocalizer words, ClusterTopology topology, string service) =>
        new(words, service, topology, TopologyPart.Service(service).In);

    public static ExcerptForm WithoutServices(IStringLocalizer words, ClusterTopology topology) =>
        new(words, topology.Name, topology with { VirtualServices = [] }, document => document);

    public override IEnumerable<Question> Questions()
    {
        if (IsTooLong)
            return [];
        var question = Ask("yaml", "Topology_Editor", AnswerKind.Yaml);
        return [question with { Width = Question.Row, Answer = _text, Mistake = _mistake, Write = Read }];
    }

    public override JsonObject ApplyTo(JsonObject document) => MergeInto(_find(document));

    private void Read(string text)
    {
        _text = text;
        _mistake = "";
        try
        {
            ReplaceEntry(DocumentEditor.Read(Yaml.ToJson(text)) ?? throw new FormatException(L.Say("Excerpt_NoFields")));
        }
        catch (FormatException e)
        {
            _mistake = e.Message;
        }
    }
}
