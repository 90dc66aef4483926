using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>A topology as the editor shows it, with what is wrong in it.</summary>
public sealed class YamlDocument
{
    private const int MostProblems = 100;

    private IReadOnlyList<(int Line, ValidationProblem Problem)>? _problems;

    private YamlDocument(string text, string json, IReadOnlyList<(int Line, ValidationProblem Problem)>? problems)
    {
        Text = text;
        Json = json;
        _problems = problems;
    }

    /// <value>YAML, as the user typed it.</value>
    public string Text { get; }

    /// <value>The draft's text: canonical for a topology, other JSON on the same lines, or else the text itself.</value>
    public string Json { get; }

    /// <value>Those of a topology are found only when they are asked for, because a page that shows a long one does not.</value>
    public IReadOnlyList<(int Line, ValidationProblem Problem)> Problems => _problems ??= Read(Text).Problems;

    public bool HasSyntaxError => _problems is [{ Problem.Code: "not-yaml" }];

    /// <summary>Shows a draft's text with only the fields that differ from their defaults.</summary>
    public static YamlDocument OfDraft(string json)
    {
        if (CanonicalJson.Parse(json).Topology is { } topology)
            return new(Yaml.FromJson(SparseJson.Write(topology)), json, problems: null);
        var text = DocumentEditor.Read(json) is null ? json : Yaml.FromJson(json);
        return new(text, json, Read(text).Problems);
    }

    public static YamlDocument Read(string text)
    {
        string json;
        try
        {
            json = Yaml.ToJsonOnSameLines(text);
        }
        catch (FormatException e)
        {
            return new(text, text, [(LineIn(e.Message), new("", "not-yaml", e.Message))]);
        }

        var (topology, misshapen) = CanonicalJson.Parse(json);
        List<ValidationProblem> problems = [.. (topology is null ? misshapen : TopologyRules.Check(topology)).Take(MostProblems)];
        var lines = problems is [{ Pointer: "" }] ? [1] : JsonPositions.Lines(json, problems.ConvertAll(problem => problem.Pointer));
        return new(text, topology is null ? json : CanonicalJson.WriteIndented(topology), [.. lines.Zip(problems)]);
    }

    /// <summary>The line of a section such as <c>quorum</c> or an entry such as <c>nodes/web1</c>; 1 if the text lacks it.</summary>
    public int LineOf(string part)
    {
        if (CanonicalJson.Parse(Json).Topology is null)
            return 1;
        var steps = part.Split('/', 2);
        var section = "/" + steps[0];
        var entry = DocumentEditor.Named(DocumentEditor.Read(Json), section, steps[^1]);
        return JsonPositions.Lines(Yaml.ToJsonOnSameLines(Text), [entry ?? section])[0];
    }

    private static int LineIn(string message) =>
        message.Split(' ', ',') is ["Line", var number, ..] && int.TryParse(number, CultureInfo.InvariantCulture, out var line) ? line : 1;
}
