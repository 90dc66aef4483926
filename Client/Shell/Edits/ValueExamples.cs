using System.Text.Json.Nodes;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary>One valid value for each list and object of a topology, to show beside a refused one.</summary>
internal static class ValueExamples
{
    /// <value>By the list's name.</value>
    public static IReadOnlyDictionary<string, string> Entries { get; } = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["nodes"] = "{name: lb3, roles: [director], addresses: [{path: lan, address: 192.0.2.13}]}",
        ["addresses"] = "{path: lan, address: 192.0.2.13}",
        ["paths"] = "{name: backup, kind: broadcast, interface: eth1}",
        ["groups"] = "{name: dmz, resources: [{kind: ip, name: dmz, address: 203.0.113.100/24}]}",
        ["resources"] = "{kind: ip, name: vip2, address: 192.0.2.101/24}",
        ["conditions"] = "{kind: tcp, name: web, port: 8080}",
        ["notify"] = "{on: start, command: [/usr/local/bin/got-vip]}",
        ["preferences"] = "{node: lb1, score: 200}",
        ["constraints"] = "{kind: apart, group: db}",
        ["virtualServices"] = "{name: https, address: 192.0.2.100, port: 443}",
        ["realServers"] = "{name: web3, address: 192.0.2.23}",
        ["pingGroups"] = "{name: gateway, addresses: [192.0.2.1]}",
        ["fenceDevices"] = "{name: bmc1, agent: fence_ipmilan, nodes: [lb1], parameters: {ip: 198.51.100.11}}",
    };

    /// <value>By the field's name.</value>
    public static IReadOnlyDictionary<string, string> Fields { get; } = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["failback"] = "{mode: after, afterMs: 30000}",
        ["timing"] = "{keepaliveMs: 200, warntimeMs: 500, deadtimeMs: 1000}",
        ["quorum"] = "{policy: majority}",
        ["check"] = "{type: negotiate, service: http, request: /health}",
        ["clientCheck"] = "{type: negotiate, service: http, request: /health}",
        ["persistence"] = "{timeoutSeconds: 600}",
        ["fallback"] = "{address: 127.0.0.1, port: 80}",
        ["syncDaemon"] = "{interface: eth0}",
        ["timeouts"] = "{tcpSeconds: 7200}",
        ["command"] = "[/usr/local/bin/program, argument]",
        ["roles"] = "[director]",
        ["mail"] = "[ops@example.org]",
    };

    /// <summary>Null: there is no example, and the field has no value either.</summary>
    public static string? OfField(JsonObject owner, string field)
    {
        if (owner[field] is JsonValue present)
            return present.ToJsonString();
        if (OfEntry(owner, field) is { } entry)
            return $"[{entry}]";
        return Fields.GetValueOrDefault(field);
    }

    /// <summary>Below their own parts, lists of these names hold text.</summary>
    public static string? OfEntry(JsonObject owner, string list) => list switch
    {
        "nodes" or "virtualServices" when owner.Parent is not null => null,
        "addresses" when owner["roles"] is null => null,
        _ => Entries.GetValueOrDefault(list),
    };
}
