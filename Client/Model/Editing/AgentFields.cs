using System.Globalization;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>The form for the parameters of an OCF resource, made from its agent's metadata.</summary>
/// <param name="Main">Those that are required or set.</param>
public sealed record AgentFields(IReadOnlyList<AgentParameter> Main, IReadOnlyList<AgentParameter> Others)
{
    /// <summary>The type of a parameter that is set although the agent does not list it.</summary>
    public const string Undeclared = "undeclared";

    /// <summary>Empty if the resource has no agent, or names none yet.</summary>
    public static string AgentOf(JsonObject part) => IsOcf(part) && part["type"]?.ToString() is { Length: > 0 } type
        ? MetadataRules.AgentName(part["provider"]?.ToString() ?? "heartbeat", type)
        : "";

    public static AgentFields Of(AgentMetadata metadata, JsonObject part)
    {
        var set = Parameters(part);
        var offered = metadata.Parameters.Where(p => set.ContainsKey(p.Name)
            || !(p.Deprecated || set.ContainsKey(p.Replaces ?? "")));
        var undeclared = set.Select(p => p.Key).Except(metadata.Parameters.Select(p => p.Name), StringComparer.Ordinal)
            .Select(name => new AgentParameter(name, Undeclared, "", []));
        var main = offered.Concat(undeclared).OrderByDescending(p => p.Required).ToLookup(p => p.Required || set.ContainsKey(p.Name));
        return new([.. main[true]], [.. main[false]]);
    }

    /// <summary>The resource's timeouts that are shorter than the agent recommends, with the recommended time.</summary>
    public static IReadOnlyList<(string Field, int Ms)> LongerTimeouts(AgentMetadata metadata, JsonObject part)
    {
        string[] actions = ["start", "stop", "monitor"];
        return
        [
            .. from action in actions
               let field = action + "TimeoutMs"
               let advised = metadata.TimeoutMs(action) ?? 0
               where int.TryParse(part[field]?.ToString(), CultureInfo.InvariantCulture, out var now)
                   && ResourceTimeouts.FallsShort(action, now, advised)
               select (field, advised),
        ];
    }

    private static bool IsOcf(JsonObject part) => part["kind"]?.ToString() == "ocf";

    private static JsonObject Parameters(JsonObject part)
    {
        return part["parameters"] as JsonObject ?? [];
    }
}
