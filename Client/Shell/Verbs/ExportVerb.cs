using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The options and the output of <c>export</c>.</summary>
internal static class ExportVerb
{
    private static readonly Option<int?> Revision =
        Flags.Number("--revision", "number", int.MaxValue, "Export this revision instead of the newest.");

    private static readonly Option<bool> IsShort = new("--short")
    {
        Description = "Has no effect: YAML always leaves out the fields that have their default.",
    };

    private static readonly Option<string> Format = new Option<string>("--format")
    {
        Description = "The file format. Only json has the fields that have their default. Default: yaml, or json with -o json.",
    }.AcceptOnlyFromAmong("yaml", "json", "heartbeat", "ldirectord", "ipvsadm", "keepalived");

    private static readonly Option<string> Folder = new("--directory")
    {
        Description = "Write new files there instead of printing.",
        HelpName = "path",
    };

    public static Command Build() => new("export", "Print the topology for apply, or another product's configuration. Secrets are masked.")
    {
        Flags.ClusterArgument, Format, Revision, Folder, IsShort,
    };

    public static async Task RunAsync(ParseResult args, IClusterReader reader, Printer printer)
    {
        var (format, revision) = (FormatOf(args), args.GetValue(Revision));
        var files = await RevisionVerbs.ReadAsync(revision, reader, () =>
            format == "yaml" ? YamlFileAsync(reader, revision) : reader.ExportFilesAsync(format, revision));
        Print(args, files, printer);
    }

    private static async Task<JsonArray> YamlFileAsync(IClusterReader reader, long? revision)
    {
        var (topology, stamp) = await reader.ExportTopologyAsync(revision);
        var text = $"{stamp.Comment}\n{Yaml.FromJson(SparseJson.Write(topology))}";
        return new JsonArray(new JsonObject { ["name"] = "topology.yaml", ["text"] = text });
    }

    private static string FormatOf(ParseResult args)
    {
        var format = args.GetValue(Format) ?? (args.GetValue(Flags.Output) == "json" ? "json" : "yaml");
        if (args.GetValue(IsShort) && format != "yaml")
            throw new CliException(ExitCode.Usage, "--short works only with --format yaml.");
        return format;
    }

    /// <param name="exported">Each entry has a name, a text, and what its format leaves unsaid.</param>
    private static void Print(ParseResult args, JsonArray exported, Printer printer)
    {
        var files = exported.Select(file => new Text(Path.GetFileName($"{file?["name"]}"), $"{file?["text"]}".TrimEnd('\n'))).ToList();
        var unsaid = exported.SelectMany(file => file?["unsaid"]?.AsArray() ?? []).Select(text => $"{text}");
        foreach (var lost in unsaid.Distinct(StringComparer.Ordinal))
            Terminal.Note($"Not exported: {lost}");
        if (args.GetValue(Folder) is { } folder)
            Write(printer, files.ConvertAll(file => file with { Name = Path.Combine(folder, file.Name) }));
        else if (FormatOf(args) is "yaml" or "json")
            Terminal.Lines(files.SelectMany(file => file.Lines));
        else
            printer.Print(exported, () => files.SelectMany(f => files.Count > 1 ? f.Lines.Prepend($"# ==> {f.Name} <==") : f.Lines));
    }

    private static void Write(Printer printer, List<Text> files)
    {
        var paths = files.ConvertAll(file => file.Name);
        if (paths.Find(Path.Exists) is { } taken)
            throw new CliException(ExitCode.Conflict, $"{taken} exists, so nothing was written. Remove it or choose another directory.");
        foreach (var (path, content) in files)
        {
            using var file = LocalFiles.CreatePrivate(path);
            file.Write(content + "\n");
        }

        printer.Print(new JsonArray([.. paths.Select(path => JsonValue.Create(path))]), () => paths);
    }

    private sealed record Text(string Name, string Content)
    {
        public string[] Lines => Content.Split('\n');
    }
}
