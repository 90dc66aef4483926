using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Cli.Files;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>validate and schema, which need no portal.</summary>
internal static class OfflineCommands
{
    public static Command Validate()
    {
        var files = new Option<string[]>("--file", "-f")
        {
            Description = "One or more topologies, in YAML or JSON; - is standard input.",
            Required = true,
            AllowMultipleArgumentsPerToken = true,
        };
        return Session.Run(new Command("validate", "Check topology files without a portal. No secret is read.") { files }, session =>
        {
            var results = session.Args.GetRequiredValue(files).Select(path => (Path: path, Problems: Check(path))).ToList();
            var valid = results.FindAll(result => !TopologyRules.Forbid(result.Problems));
            session.Printer.Print(
                new JsonArray([.. results.Select(result => new JsonObject
                {
                    ["file"] = result.Path,
                    ["valid"] = !TopologyRules.Forbid(result.Problems),
                    ["problems"] = new JsonArray([.. result.Problems.Select(CliJson.Write)]),
                })]),
                () => valid.Select(result => $"{result.Path} is valid."));
            return valid.Count == results.Count ? Task.CompletedTask : throw new CliException(ExitCode.Invalid,
                $"Not a valid topology: {string.Join(", ", results.Except(valid).Select(result => result.Path))}");
        });
    }

    public static Command Schema() => Session.Run(new Command("schema", "Print the JSON Schema of topology files, for editors."), _ =>
    {
        Terminal.Lines(TopologyFileSchema.Text.TrimEnd().Split('\n'));
        return Task.CompletedTask;
    });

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
