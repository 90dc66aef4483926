using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>validate and schema, which need no cluster.</summary>
internal static class FileVerbs
{
    private static readonly Option<string[]> Paths = new("--file", "-f")
    {
        Description = "One or more topologies, in YAML or JSON; - is standard input.",
        Required = true,
        AllowMultipleArgumentsPerToken = true,
    };

    public static IEnumerable<(Command Command, Action<ParseResult, Printer> Run)> All() =>
    [
        (new("validate", "Check topology files without a cluster. No secret is read.") { Paths }, Validate),
        (new("schema", "Print the JSON Schema of topology files, for editors."),
            (_, _) => Terminal.Lines(TopologyFileSchema.Text.TrimEnd().Split('\n'))),
    ];

    private static void Validate(ParseResult args, Printer printer)
    {
        var results = args.GetRequiredValue(Paths).Select(path => (Path: path, Problems: Check(path))).ToList();
        var valid = results.FindAll(result => !TopologyRules.Forbid(result.Problems));
        printer.Print(
            new JsonArray([.. results.Select(result => new JsonObject
            {
                ["file"] = result.Path,
                ["valid"] = !TopologyRules.Forbid(result.Problems),
                ["problems"] = JsonSerializer.SerializeToNode(result.Problems, ContractJson.Default.IReadOnlyListValidationProblem),
            })]),
            () => valid.Select(result => $"{result.Path} is valid."));
        if (valid.Count < results.Count)
        {
            throw new CliException(ExitCode.Invalid,
                $"Not a valid topology: {string.Join(", ", results.Except(valid).Select(result => result.Path))}");
        }
    }

    /// <summary>Prints the problems of a file, and returns them.</summary>
    private static IReadOnlyList<ValidationProblem> Check(string path)
    {
        try
        {
            var file = TopologyFile.Read(path);
            var resolved = ResolvedTopology.WithPlaceholders(file);
            var parsed = resolved.Problems.Count > 0 ? new(null, resolved.Problems) : CanonicalJson.Parse(resolved.Json);
            var problems = parsed.Topology is null ? parsed.Problems : TopologyRules.Check(parsed.Topology);
            foreach (var problem in problems)
                Terminal.Note(file.Describe(problem));
            return problems;
        }
        catch (CliException e)
        {
            Terminal.Note("error: " + e.Message);
            return [new("", "unreadable", e.Message)];
        }
    }
}
