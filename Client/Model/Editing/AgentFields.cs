using System.Globalization;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>The form for the parameters of an OCF resource or a fence device, made from its agent's metadata.</summary>
/// <param name="Main">Those that are required or set.</param>
public sealed record AgentFields(IReadOnlyList<AgentParameter> Main, IReadOnlyList<AgentParameter> Others)
{
    /// <summary>The type of a parameter that is set although the agent does not list it.</summary>
    public const string Undeclared = "undeclared";

    /// <summary>Null if the part has no agent, or names none yet.</summary>
    public static string? AgentOf(JsonObject part)
    {
        ArgumentNullException.ThrowIfNull(part);
        if (!IsOcf(part))
            return part["agent"]?.ToString() is { Length: > 0 } agent ? agent : null;
        return part["type"]?.ToString() is { Length: > 0 } type
            ? MetadataRules.AgentName(part["provider"]?.ToString() ?? "heartbeat", type)
            : null;
    }

    public static AgentFields Of(AgentMetadata metadata, JsonObject part)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        ArgumentNullException.ThrowIfNull(part);
        var set = Parameters(part);
        var offered = metadata.Parameters.Where(p => set.ContainsKey(p.Name)
            || !(p.Deprecated || set.ContainsKey(p.Replaces ?? "") || (!IsOcf(part) && MetadataRules.IsSupplied(p.Name))));
        var undeclared = set.Select(p => p.Key).Except(metadata.Parameters.Select(p => p.Name), StringComparer.Ordinal)
            .Select(name => new AgentParameter(name, Undeclared, "", []));
        var main = offered.Concat(undeclared).OrderByDescending(p => p.Required).ToLookup(p => p.Required || set.ContainsKey(p.Name));
        return new([.. main[true]], [.. main[false]]);
    }

    public static string Value(JsonObject part, string name) => Parameters(part)[name]?.ToString() ?? "";

    /// <summary>With the present value, so that a wrong one shows; empty if the parameter is typed in.</summary>
    public static IReadOnlyList<string> Choices(AgentParameter parameter, JsonObject part)
    {
        ArgumentNullException.ThrowIfNull(parameter);
        var value = Value(part, parameter.Name);
        return parameter.Choices.Count == 0
            ? []
            : [.. parameter.Choices.Append(value).Where(c => c.Length > 0).Distinct(StringComparer.Ordinal)];
    }

    /// <summary>The part's parameters with that value; an empty one is left out.</summary>
    public static JsonObject With(JsonObject part, string name, string? value)
    {
        var parameters = Parameters(part).DeepClone().AsObject();
        if (string.IsNullOrEmpty(value))
            parameters.Remove(name);
        else
            parameters[name] = value;
        return parameters;
    }

    /// <summary>The resource's timeouts that are shorter than the agent recommends, with the recommended time.</summary>
    public static IReadOnlyList<(string Field, int Ms)> LongerTimeouts(AgentMetadata metadata, JsonObject part)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        ArgumentNullException.ThrowIfNull(part);
        string[] actions = IsOcf(part) ? ["start", "stop", "monitor"] : [];
        return
        [
            .. actions.Select(action => (Field: action + "TimeoutMs", Ms: metadata.TimeoutMs(action) ?? 0))
                .Where(t => int.TryParse(part[t.Field]?.ToString(), CultureInfo.InvariantCulture, out var now) && now < t.Ms),
        ];
    }

    private static bool IsOcf(JsonObject part) => part["kind"]?.ToString() == "ocf";

    private static JsonObject Parameters(JsonObject part)
    {
        ArgumentNullException.ThrowIfNull(part);
        return part["parameters"] as JsonObject ?? [];
    }
}
