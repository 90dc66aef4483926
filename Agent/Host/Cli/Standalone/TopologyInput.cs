using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>Reads and validates what an administrator gives to init, join and apply.</summary>
internal static class TopologyInput
{
    /// <summary>YAML or JSON, with the secrets that it refers to.</summary>
    public static AppliedFile Read(TopologyFile file)
    {
        var (path, text) = (file.Path, file.Text);
        if (SecretReference.MayBeIn(text) && ResolvedTopology.WithSecrets(file) is { HasSecrets: true } resolved)
            text = resolved.Problems is [] ? resolved.Json : throw Invalid(path, resolved.Problems);
        try
        {
            var parsed = CanonicalJson.Parse(text);
            if (parsed.Problems.Any(problem => problem.Code == "not-json") && !path.EndsWith(".json", StringComparison.OrdinalIgnoreCase))
            {
                text = file.YamlAsJson;
                parsed = CanonicalJson.Parse(text);
            }

            var written = parsed.Topology ?? throw Invalid(path, parsed.Problems);
            return new(written, text, file.Stamp);
        }
        catch (FormatException e)
        {
            throw new AgentException($"{path}: {e.Message}", ExitCodes.ConfigErrors);
        }
    }

    /// <summary>A document that the user has not seen as text, so its problems name no line.</summary>
    public static ClusterTopology ReadEdited(string json) => CanonicalJson.Parse(json) is var parsed && parsed.Topology is { } topology
        ? topology
        : throw new CliException(ExitCode.Invalid, "The result is not valid, so nothing was changed.")
        {
            Details = [.. parsed.Problems.Select(TopologyFile.Edited(json).Describe)],
        };

    /// <summary>Checks the topology of a new cluster, and prints its warnings.</summary>
    /// <param name="said">The messages that an import has printed already.</param>
    public static ClusterTopology Validate(ClusterTopology draft, TopologyFile? file, IReadOnlyList<string> said, TextWriter output)
    {
        var (meant, warnings) = Check(draft, stored: null, file);
        foreach (var warning in warnings.Where(warning => !said.Contains(warning.Message, StringComparer.Ordinal)))
            output.WriteLine(Line(warning, file));
        return meant;
    }

    /// <summary>The draft with the stored secrets in the place of ***.</summary>
    /// <exception cref="AgentException">It is not valid.</exception>
    public static (ClusterTopology Meant, IReadOnlyList<ValidationProblem> Warnings) Check(
        ClusterTopology draft, ClusterTopology? stored, TopologyFile? file)
    {
        if (stored is not null && stored.Name != draft.Name)
            throw new AgentException($"The topology is named {draft.Name}, but this cluster is {stored.Name}.", ExitCodes.ConfigErrors);
        var (meant, missing) = StoredValues.Restore(draft, stored);
        IReadOnlyList<ValidationProblem> problems =
            missing.Count > 0 ? missing : [.. TopologyRules.CheckChange(meant, stored), .. UnservedRecipients.Of(meant, stored)];
        if (TopologyRules.Forbid(problems))
            throw Invalid("The topology", problems.Where(problem => problem.Severity == "error"), file);
        return (meant, problems);
    }

    private static string Line(ValidationProblem problem, TopologyFile? file) => string.Concat(
        (file?.Describe(problem) ?? $"{problem.Severity}: {problem.Pointer}: {problem.Message}").Select(c => char.IsControl(c) ? ' ' : c));

    private static AgentException Invalid(string what, IEnumerable<ValidationProblem> problems, TopologyFile? file = null) => new(
        $"{what} is not valid, so nothing was changed.\n{string.Join('\n', problems.Select(p => Line(p, file)))}", ExitCodes.ConfigErrors);
}
