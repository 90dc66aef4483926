using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace ClusterPortal.Client.Shell.Output;

/// <summary>Prints a result in the format of <c>--output</c>.</summary>
internal sealed class Printer(string format)
{
    private static readonly JsonSerializerOptions OneLine = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonWriterOptions Indented = new() { Encoder = OneLine.Encoder, Indented = true };

    public bool IsTable => format == "table";

    public bool IsJson => format == "json";

    /// <param name="table">The same result for people.</param>
    public void Print(JsonNode document, Func<IEnumerable<string>> table) => Terminal.Lines(IsTable ? table() : Lines(document));

    public IEnumerable<string> Lines(JsonNode document) => IsJson ? JsonLines(document) : YamlText.Lines(document);

    /// <summary>One of many results: a line of JSON, or a YAML document.</summary>
    public void PrintNext(JsonNode document, Func<IEnumerable<string>> table) =>
        Terminal.Lines(IsTable ? table() : IsJson ? [document.ToJsonString(OneLine)] : YamlText.Lines(document).Prepend("---"));

    /// <summary>One at a time, because the status of a large cluster has half a million.</summary>
    private static IEnumerable<string> JsonLines(JsonNode document)
    {
        using var text = new MemoryStream();
        using (var writer = new Utf8JsonWriter(text, Indented))
            document.WriteTo(writer);
        text.Position = 0;
        using var reader = new StreamReader(text);
        while (reader.ReadLine() is { } line)
            yield return line;
    }
}
