using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// Checks a resource or a fence device against its agent's metadata. All findings are warnings, because metadata is often incomplete.
/// No message repeats a value, which may be a secret.
/// </summary>
public static class MetadataRules
{
    /// <summary>The name by which nodes are asked about the resource's agent.</summary>
    public static string AgentName(string provider, string type) => $"ocf:{provider}:{type}";

    /// <summary>Whether the cluster itself gives a fence agent this parameter, or never sends it.</summary>
    public static bool IsSupplied(string parameter) =>
        parameter is "plug" or "port" or "nodename" || FenceParameters.OverridesAction(parameter);

    public static IEnumerable<ValidationProblem> Check(OcfResource resource, AgentMetadata metadata, string at)
    {
        var agent = AgentName(resource.Provider, resource.Type);
        // The agents' shared library reads these itself.
        var given = resource.Parameters.Where(p => p.Key is not ("trace_ra" or "trace_file" or "trace_dir" or "OCF_CHECK_LEVEL"));
        var problems = Parameters(agent, [.. given], metadata.Parameters, name => name, at).ToList();
        (string Action, int Ms)[] limits =
            [("start", resource.StartTimeoutMs), ("stop", resource.StopTimeoutMs), ("monitor", resource.MonitorTimeoutMs)];
        foreach (var (action, ms) in limits)
        {
            if (metadata.TimeoutMs(action) is { } advised && ResourceTimeouts.FallsShort(action, ms, advised))
                problems.Add(Warning($"{at}/{action}TimeoutMs", DraftFinding.TimeoutBelowAdvice,
                    $"{agent} recommends {advised} ms for {action}, and {resource.Name} allows {ms} ms."));
        }

        if (resource.Promotable == true && !metadata.Has("promote"))
            problems.Add(NoAction(at + "/promotable", agent, "promote"));
        return problems;
    }

    public static IEnumerable<ValidationProblem> Check(FenceDevice device, AgentMetadata metadata, string at)
    {
        static string Plain(string name) => name.Trim().Replace('-', '_');
        var given = device.Parameters.Where(p => !IsSupplied(p.Key) && !p.Key.StartsWith("pcmk_", StringComparison.Ordinal));
        var known = metadata.Parameters
            .Select(p => IsSupplied(p.Name) || p.Name == device.PlugParameter ? p with { Required = false } : p).ToList();
        var problems = Parameters(device.Agent, [.. given], known, Plain, at).ToList();
        if (device.PlugParameter is { } plug and not "none" && known.Count > 0 && !known.Exists(p => Plain(p.Name) == Plain(plug)))
            problems.Add(Unknown(at + "/plugParameter", device.Agent, plug));
        if (metadata.Actions.Count > 0 && device.AgentAction is { } action && !metadata.Has(action))
            problems.Add(NoAction(at + "/agentAction", device.Agent, action));
        if (metadata.Actions.Count > 0 && device.Unfence == true && !metadata.Has("on"))
            problems.Add(NoAction(at + "/unfence", device.Agent, "on"));
        return problems;
    }

    private static IEnumerable<ValidationProblem> Parameters(
        string agent, KeyValuePair<string, string>[] given, IReadOnlyList<AgentParameter> known, Func<string, string> plain, string at)
    {
        bool IsGiven(string? name) => name is not null && Array.Exists(given, g => plain(g.Key) == plain(name) && g.Value.Length > 0);
        foreach (var needed in known.Where(p => p is { Required: true, Deprecated: false, Default: null }))
        {
            if (!IsGiven(needed.Name) && !IsGiven(needed.Replaces))
                yield return Warning(at + "/parameters", DraftFinding.ParameterMissing, $"{agent} requires the parameter {needed.Name}.");
        }

        foreach (var (name, value) in known.Count > 0 ? given : [])
        {
            var pointer = JsonPointer.Append(at + "/parameters", name);
            if (known.FirstOrDefault(p => plain(p.Name) == plain(name)) is not { } parameter)
                yield return Unknown(pointer, agent, name);
            // Some agents declare a type that their own default does not have.
            else if (value != TopologyDiff.Blot && Misfit(parameter, parameter.Default ?? "") is null
                && Misfit(parameter, value) is { } why)
                yield return Warning(pointer, DraftFinding.ParameterValue, why);
        }
    }

    private static Sentence? Misfit(AgentParameter parameter, string value) => parameter.Type switch
    {
        _ when value.Length == 0 => null,
        "integer" or "second" when !long.TryParse(value, CultureInfo.InvariantCulture, out _) =>
            (Sentence)$"The parameter {parameter.Name} must be a whole number.",
        "boolean" when value.ToLowerInvariant() is not ("1" or "0" or "true" or "false" or "yes" or "no" or "on" or "off") =>
            (Sentence)$"The parameter {parameter.Name} must be true or false.",
        "select" when parameter.Choices.Count > 0 && !parameter.Choices.Contains(value, StringComparer.OrdinalIgnoreCase) =>
            (Sentence)$"The parameter {parameter.Name} must be one of {string.Join(", ", parameter.Choices)}.",
        _ => null,
    };

    private static ValidationProblem Unknown(string at, string agent, string name) =>
        Warning(at, DraftFinding.ParameterUnknown, $"{agent} has no parameter {name}. Check its spelling.");

    private static ValidationProblem NoAction(string at, string agent, string action) =>
        Warning(at, DraftFinding.ActionUnknown, $"{agent} has no action {action}.");

    private static ValidationProblem Warning(string at, string code, Sentence message) =>
        ProblemLimits.Shortened(ValidationProblem.Of(at, code, message, "warning"));
}
