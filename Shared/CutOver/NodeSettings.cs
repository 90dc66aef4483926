using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>
/// Compares what two topologies mean for one node. Every field counts, also a future one, unless it is taken out here because no
/// predecessor's file decides it.
/// </summary>
internal static class NodeSettings
{
    public static IEnumerable<FileDifference> Differences(ClusterTopology imported, string node, ClusterTopology topology, string on)
    {
        var (files, declared) = (Local(imported, node), Local(topology, on));
        // Imports before 0.6.0 left the timeouts out, and their topologies must still match the files.
        if (IdleTimeouts.Of(topology) == IdleTimeouts.None)
            files = files with { Groups = [.. files.Groups.Select(WithoutTimeouts)] };
        var timing = declared.Timing with { HoldMs = null }; // no predecessor has this setting
        declared = declared with
        {
            Groups = [.. declared.Groups.Select(group => NamedAsIn(files, group))],
            VirtualServices = [.. declared.VirtualServices.Select(service =>
                declared.Groups.FirstOrDefault(g => g.Name == service.Group) is { } holder && Counterpart(files, holder) is { } same
                    ? service with { Group = same.Name } : service)],
            // The import offers the default timing, and asks for fencing and ping groups.
            Timing = timing == new Timing() || files.Timing == new Timing() ? files.Timing : timing,
            FenceDevices = files.FenceDevices is [] ? [] : declared.FenceDevices,
            PingGroups = files.PingGroups is [] ? [] : declared.PingGroups,
            // Of the recipients, a predecessor knows only mail addresses, and a further one takes nothing from it.
            Alerts = files.Alerts with { Mail = [.. files.Alerts.Mail.Where(declared.Alerts.Mail.Contains)] },
        };
        var neverPreempts = topology.Groups.Where(group => IsAlwaysLast(group, on))
            .Select(group => $"/groups/{Counterpart(files, group)?.Name}/failback/").ToList();
        return Compare(node, "", Json(files), Json(declared))
            .Where(found => !neverPreempts.Exists(setting => found.Setting.StartsWith(setting, StringComparison.Ordinal)));
    }

    /// <summary>The nodes' files may have different names for one group.</summary>
    public static Group? Counterpart(ClusterTopology other, Group group) =>
        other.Groups.FirstOrDefault(one => Vips(one).Intersect(Vips(group), StringComparer.Ordinal).Any())
        ?? other.Groups.FirstOrDefault(one => one.Name == group.Name);

    public static string Text(NodeCondition condition) => JsonSerializer.Serialize(condition, ContractJson.Default.NodeCondition);

    public static string Text(NotifyHook hook) => JsonSerializer.Serialize(hook, ContractJson.Default.NotifyHook);

    private static Group WithoutTimeouts(Group group) => group with
    {
        Resources = [.. group.Resources.Select(r => r is DirectorResource director ? director with { Timeouts = null } : r)],
    };

    private static IEnumerable<string> Vips(Group group) => group.Resources.OfType<IpResource>().Select(vip => vip.Address);

    private static bool IsAlwaysLast(Group group, string node) => group.Conditions?.Any(condition => condition.Weight != 0) != true
        && group.PreferenceOf(node) is { } own && group.Preferences.All(other => other.Score < 0 || other.Score >= own.Score);

    /// <summary>Membership is left out: the take-over verifies it by the heartbeats.</summary>
    private static ClusterTopology Local(ClusterTopology topology, string node) => topology with
    {
        Name = "",
        Description = null,
        Nodes = [],
        Paths = [],
        Quorum = new(),
        Failback = new(),
        VirtualServices = [.. topology.VirtualServices.Select(service => service with { ClientCheck = null })],
        Groups = [.. LocalInterfaces.On(topology, node).Groups
            .Where(group => group.PreferenceOf(node) is { } own ? own.Score >= 0 : !group.PreferredOnly).Select(group => group with
            {
                Preferences = [new("", group.PreferenceOf(node)?.Score ?? 0)],
                Failback = group.FailbackTo(node, topology.Failback),
                Conditions = [.. (group.Conditions ?? []).Where(c => c.Nodes is [] || c.Nodes.Contains(node, StringComparer.Ordinal))
                    .Select(condition => condition with { Nodes = [], Leader = null })],
                Notify = [.. (group.Notify ?? []).Where(hook => hook.RunsOn(node)).Select(hook => hook with { Nodes = [] })],
                PreferredOnly = false,
                ScoreRange = null,
                Takeover = null,
                AcceptManualFailover = null,
                ClientCheck = null,
            })],
    };

    private static Group NamedAsIn(ClusterTopology files, Group group) => Counterpart(files, group) is not { } same ? group : group with
    {
        Name = same.Name,
        Resources = [.. group.Resources.Select(resource =>
            same.Resources.Where(r => r.Identity == resource.Identity || (r is DirectorResource && resource is DirectorResource)).ToList()
                is [var only] ? resource with { Name = only.Name } : resource)],
        Conditions = [.. group.Conditions!.Select(condition => same.Conditions!.OrderBy(c => c.Name != condition.Name)
            .FirstOrDefault(c => Text(c) == Text(condition with { Name = c.Name })) ?? condition)],
    };

    private static JsonNode Json(ClusterTopology local)
    {
        var json = JsonNode.Parse(CanonicalJson.Write(local))!;
        foreach (var (group, entry) in local.Groups.Zip(json["groups"]!.AsArray()))
        {
            entry!["preferences"] = group.Preferences[0].Score;
            // Hooks have no names, and their order counts only within one event.
            entry["notify"] = new JsonObject(group.Notify!.GroupBy(hook => hook.On).Select(same =>
                KeyValuePair.Create($"{same.Key}".ToLowerInvariant(), (JsonNode?)string.Concat(same.Select(Text)))));
        }

        return json;
    }

    private static IEnumerable<FileDifference> Compare(string node, string setting, JsonNode? files, JsonNode? declared)
    {
        if (JsonNode.DeepEquals(files, declared))
            return [];
        if (Parts(files) is not { } own || Parts(declared) is not { } other)
            return [new(node, setting, files?.ToString()) { Shown = Shown(files, declared) }];
        var found = own.Keys.Union(other.Keys, StringComparer.Ordinal)
            .SelectMany(key => Compare(node, $"{setting}/{key}", own.GetValueOrDefault(key), other.GetValueOrDefault(key)));
        return files is JsonArray && setting.EndsWith("/resources", StringComparison.Ordinal) && Order(own, other) != Order(other, own)
            ? found.Append(new(node, setting, Order(own, other)))
            : found;

        static string Order(OrderedDictionary<string, JsonNode?> of, OrderedDictionary<string, JsonNode?> shared) =>
            string.Join(' ', of.Where(r => shared.ContainsKey(r.Key)).Select(r => (string?)r.Value!["kind"] == "ip" ? "ip" : r.Key));
    }

    private static (string, string)? Shown(JsonNode? files, JsonNode? declared)
    {
        return IsPlain(files) && IsPlain(declared) ? ($"{files}", $"{declared}") : null;

        static bool IsPlain(JsonNode? value) => value?.GetValueKind() is JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False;
    }

    private static OrderedDictionary<string, JsonNode?>? Parts(JsonNode? json) => json switch
    {
        JsonObject members => new(members, StringComparer.Ordinal),
        JsonArray list when list.All(entry => entry is JsonObject) =>
            new(TopologyDiff.Keys(list).Zip(list, KeyValuePair.Create), StringComparer.Ordinal),
        _ => null,
    };
}
