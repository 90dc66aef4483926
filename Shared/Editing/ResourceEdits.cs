using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Editing;

/// <summary>Adds resources to a topology's JSON, for the dialogs and the command lines.</summary>
public static class ResourceEdits
{
    /// <summary>The groups that a VIP can move with.</summary>
    public static IEnumerable<string> Movable(ClusterTopology cluster) =>
        cluster.Groups.Where(group => !group.OnEveryMember).Select(group => group.Name);

    public static JsonObject AddGroup(JsonObject document, string wantedName) => document.AddCopy("groups", new JsonObject
    {
        ["name"] = document.All("groups").FreeName(wantedName),
        ["resources"] = new JsonArray(),
    });

    /// <summary>The resource starts last, so that nothing of a running group restarts.</summary>
    public static JsonObject Append(JsonObject group, JsonObject entry) => Insert(group, group.All("resources").Count(), entry);

    public static JsonObject Insert(JsonObject group, int position, JsonObject entry)
    {
        var document = group.Root.AsObject();
        var resource = entry.DeepClone().AsObject();
        resource["name"] ??= document.Resources().FreeName(UsualName(entry));
        resource["clone"] = group.All("resources").Any(other => other.Text("clone") == "true");
        group["resources"]!.AsArray().Insert(position, resource);

        // Only directors hold VIPs, which the user who adds a cluster's first VIP should not have to know.
        if (resource.Text("kind") is "ip" or "director" && !document.All("nodes").Any(node => node.HasRole("director")))
        {
            foreach (var node in document.NodesButWitness())
                node.SetRole("director", isHeld: true);
        }

        return resource;
    }

    /// <summary>The name of a unit, script or directory, as far as it can be the name of a part.</summary>
    public static string NameAfter(string subject, string otherwise)
    {
        var file = Path.GetFileNameWithoutExtension(subject);
        var name = string.Concat(file.TakeWhile(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-'));
        return name.Length > 0 ? name : otherwise;
    }

    private static string UsualName(JsonObject entry)
    {
        if (entry.Text("kind") == "ip")
            return "vip";
        var subject = entry["unit"] ?? entry["script"] ?? entry["type"] ?? entry["config"] ?? entry["directory"];
        return NameAfter(subject?.ToString() ?? "", entry.Text("kind"));
    }
}
