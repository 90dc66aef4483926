using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace ClusterPortal.Client.Shell.Output;

/// <summary>Prints a result in the format of <c>--output</c>.</summary>
internal sealed class Printer(string format)
{
    private static readonly JsonSerializerOptions OneLine = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonSerializerOptions Indented = new(OneLine) { WriteIndented = true };

    public bool IsTable => format == "table";

    public bool IsJson => format == "json";

    /// <param name="table">The same result for people.</param>
    public void Print(JsonNode document, Func<IEnumerable<string>> table) => Terminal.Lines(IsTable ? table() : Lines(document));

    public IEnumerable<string> Lines(JsonNode document) => IsJson ? document.ToJsonString(Indented).Split('\n') : YamlText.Lines(document);

    /// <summary>One of many results: a line of JSON, or a YAML document.</summary>
    public void PrintNext(JsonNode document, Func<IEnumerable<string>> table) =>
        Terminal.Lines(IsTable ? table() : IsJson ? [document.ToJsonString(OneLine)] : YamlText.Lines(document).Prepend("---"));
}
