using System.Text.Json.Nodes;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>Which fields a form shows at once. The others are under More settings.</summary>
public static class FormLayout
{
    /// <summary>The topology's fields that are edited on the Settings page.</summary>
    public static readonly IReadOnlyList<string> Settings = ["timing", "quorum", "safety", "failback"];

    /// <param name="part">The field or list that holds the object; empty for the topology itself.</param>
    public static bool IsMain(string part, JsonObject value, FormField field) =>
        field.Required || Common(part, value)?.Contains(field.Name, StringComparer.Ordinal) != false;

    /// <summary>Null: the part is small, and shows all.</summary>
    private static string[]? Common(string part, JsonObject value) => part switch
    {
        "" => ["description"],
        "timing" => ["keepaliveMs", "deadtimeMs"],
        "quorum" => ["policy", .. OfQuorum(value)],
        "failback" => value["mode"]?.ToString() == "after" ? null : ["mode"],
        "nodes" => ["priority", "roles", "addresses"],
        "paths" => OfPath(value),
        "groups" => ["resources", "preferences", "preferredOnly"],
        "preferences" => [],
        "resources" => ["prefixLength", "interface", "via", "provider", "parameters", "options", "monitor", "from", "table", "syncDaemon"],
        "syncDaemon" or "notify" => [],
        "conditions" => ["request", "port", "weight"],
        "virtualServices" => ["group", "address", "port", "protocol", "scheduler", "check", "realServers"],
        "check" => ["type", "intervalMs", .. OfCheck(value)],
        "clientCheck" => ["type", "port", .. OfCheck(value)],
        "realServers" => ["name", "port", "forwarding", "weight"],
        "fenceDevices" => ["nodes", "parameters", "plugs"],
        _ => null,
    };

    private static string[] OfCheck(JsonObject check) => check["type"]?.ToString() switch
    {
        "negotiate" => ["service", "request", "receive"],
        "command" => ["command"],
        _ => [],
    };

    private static string[] OfPath(JsonObject path) => path["kind"]?.ToString() switch
    {
        "serial" => ["device", "baud"],
        "multicast" => ["interface", "multicastGroup"],
        _ => ["interface"],
    };

    private static IEnumerable<string> OfQuorum(JsonObject quorum)
    {
        var policy = quorum["policy"]?.ToString();
        if (policy is "witness" or "ping")
            yield return policy == "ping" ? "pingGroup" : "witness";
        // A setting that allows a split-brain is never folded away.
        var goesOn = quorum["noQuorum"]?.ToString() is "freeze" or "ignore";
        if (goesOn)
            yield return "noQuorum";
        if (goesOn || policy is "ping" or "two-node" || quorum["acceptSplitRisk"]?.ToString() == "true")
            yield return "acceptSplitRisk";
    }
}
