using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ClusterPortal.Client.Shell.Files;

/// <summary>A topology in YAML or JSON, with its name and the line of each field.</summary>
internal sealed partial class TopologyFile
{
    private const int MostDepth = 32;

    /// <summary>Each value repeats its parent's pointer. Below a longer one, a problem gets only the line of the key.</summary>
    private const int LongestPointer = 256;

    private readonly Dictionary<string, Mark> _places = new(StringComparer.Ordinal);
    private readonly Dictionary<AnchorName, string> _anchors = [];

    /// <summary>Each step adds to the places. It goes only as far as is needed, because a large file takes long to parse.</summary>
    private readonly IEnumerator<string> _indexing;

    private JsonNode? _edited;

    public TopologyFile(string path, string text)
    {
        (Path, Text, Stamp) = (path, text, ExportStamp.In(text));
        var json = ParseJson(text);
        IsJson = json is not null || path.EndsWith(".json", StringComparison.OrdinalIgnoreCase);
        _indexing = Index().GetEnumerator();
        Reach("/name");
        if (json is { ValueKind: JsonValueKind.Object } root && root.TryGetProperty("name", out var name))
            Name = name.GetRawText().Trim('"');
    }

    public string Path { get; }

    public string Text { get; }

    public bool IsJson { get; }

    /// <exception cref="FormatException">It is not YAML.</exception>
    public string YamlAsJson => field ??= Yaml.ToJsonOnSameLines(Text);

    /// <value>Sent in place of the text; null if the file refers to no secret.</value>
    public string? JsonWithSecrets { get; set; }

    /// <value>Null: it is no YAML export, or has lost that comment.</value>
    public ExportStamp? Stamp { get; }

    /// <value>Null: the file names no cluster, or cannot be parsed.</value>
    public string? Name { get; private set; }

    /// <summary>A topology that the user has not seen as text, so its problems have names in place of lines and positions.</summary>
    public static TopologyFile Edited(string json) => new("The result", json)
    {
        _edited = ParseJson(json) is null ? null : JsonNode.Parse(json),
    };

    public static TopologyFile Read(string path)
    {
        var text = InputText.Read(LocalFiles.Read(path, CanonicalJson.MaxLength));
        var name = LocalFiles.NameOf(path);
        if (string.IsNullOrWhiteSpace(text))
            throw new CliException(ExitCode.Invalid, $"{name} is empty. \"clusterportal export\" prints a topology to start from.");
        var file = new TopologyFile(name, text);
        var undecodable = file.IsJson ? InputText.FirstUndecodableLine(text) : UndecodableYaml.FirstLine(text);
        return undecodable is { } line ? throw LocalFiles.NotUtf8(path, line) : file;
    }

    /// <summary>In the form of a compiler's message. For a missing value, the place is that of its parent.</summary>
    public string Describe(ValidationProblem problem)
    {
        var pointer = problem.Pointer;
        // Outside syntax errors, the portal's position refers to the JSON that it made of the file.
        if (problem.Code is "not-yaml" or "not-json")
            return $"{Path}: {problem.Severity}: {problem.Message}";
        if (_edited is not null)
        {
            var named = pointer.Length > 0 ? TopologyEdits.PathOf(_edited, pointer) + ": " : "";
            return $"{problem.Severity}: {named}{WithoutPlace(problem)}";
        }

        while (pointer.Length > 0 && !Reach(pointer))
            pointer = pointer[..Math.Max(0, pointer.LastIndexOf('/'))];
        var place = _places.TryGetValue(pointer, out var at) ? string.Create(CultureInfo.InvariantCulture, $":{at.Line}:{at.Column}") : "";
        var where = problem.Pointer.Length > 0 ? problem.Pointer + ": " : "";
        return $"{Path}{place}: {problem.Severity}: {where}{WithoutPlace(problem)}";
    }

    /// <summary>The line begins with the position and the path, so the message need not repeat them.</summary>
    private static string WithoutPlace(ValidationProblem problem)
    {
        var message = Position().Replace(problem.Message, "");
        var repeatsPath = message.StartsWith(problem.Pointer + " ", StringComparison.Ordinal);
        return repeatsPath ? "It" + message[problem.Pointer.Length..] : message;
    }

    private static JsonElement? ParseJson(string text)
    {
        try
        {
            return JsonElement.Parse(text);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Reads on until the place of this field is known. False: the file has no such field.</summary>
    private bool Reach(string pointer)
    {
        try
        {
            var hasMore = true;
            while (hasMore && !_places.ContainsKey(pointer))
                hasMore = _indexing.MoveNext();
        }
        catch (Exception e) when (e is YamlException or InvalidOperationException or ArgumentException or OverflowException)
        {
            // Validation reports what is wrong with it.
        }

        return _places.ContainsKey(pointer);
    }

    private IEnumerable<string> Index()
    {
        var parser = new Parser(new StringReader(IsJson ? Text.Replace('\t', ' ') : Text));
        parser.Consume<StreamStart>();
        while (_places.Count <= 1 && parser.TryConsume<DocumentStart>(out _))
        {
            _places.Clear(); // of an empty document
            foreach (var reached in Index(parser, "", depth: 0))
                yield return reached;
            parser.Consume<DocumentEnd>();
        }
    }

    private IEnumerable<string> Index(Parser parser, string pointer, int depth)
    {
        if (pointer.Length > LongestPointer)
            pointer = "/"; // no field has it, and reading on keeps the limit of depth
        var value = parser.Consume<ParsingEvent>();
        _places.TryAdd(pointer, value.Start);
        if (depth > MostDepth)
            throw new YamlException("It is nested too deeply.");
        if (value is Scalar { Anchor.IsEmpty: false } anchored)
            _anchors[anchored.Anchor] = anchored.Value;
        if (pointer == "/name")
            Name = value is AnchorAlias alias ? _anchors.GetValueOrDefault(alias.Value) : (value as Scalar)?.Value;
        yield return pointer;
        for (var i = 0; value is SequenceStart && !parser.TryConsume<SequenceEnd>(out _); i++)
        {
            foreach (var reached in Index(parser, JsonPointer.Append(pointer, i), depth + 1))
                yield return reached;
        }

        while (value is MappingStart && !parser.TryConsume<MappingEnd>(out _))
        {
            var key = parser.Consume<Scalar>();
            var member = JsonPointer.Append(pointer, key.Value);
            _places.TryAdd(member, key.Start);
            foreach (var reached in Index(parser, member, depth + 1))
                yield return reached;
        }
    }

    [GeneratedRegex(@"^Line \d+, column \d+: ", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Position();
}
