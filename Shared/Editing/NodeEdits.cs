using System.Text.Json.Nodes;

namespace ClusterPortal.Shared.Editing;

/// <summary>Adds and removes nodes in a topology's JSON, for the dialogs and the command lines.</summary>
public static class NodeEdits
{
    /// <summary>A third voter turns the policy two-node into majority.</summary>
    public static JsonObject Add(JsonObject document, JsonObject entry)
    {
        if (entry.Text("votes") != "0")
            EndTwoNode(document);
        return document.AddCopy("nodes", entry);
    }

    /// <summary>Takes along what exists only for that node. Whether two remaining voters may split is for the user to decide.</summary>
    public static void Remove(JsonObject document, JsonObject node)
    {
        var name = node.Text("name");
        document["nodes"]!.AsArray().Remove(node);
        if (Voters(document) == 1)
            EndTwoNode(document);

        foreach (var group in document.All("groups"))
        {
            (group["preferences"] as JsonArray)?.RemoveAll(preference => preference!.AsObject().Text("node") == name);
            Forget(group, "conditions", name);
            Forget(group, "notify", name);
        }

        Forget(document, "fenceLevels", name);
        Forget(document, "fenceDevices", name);
        foreach (var device in document.All("fenceDevices"))
        {
            (device["plugs"] as JsonObject)?.Remove(name);
            (device["nodeDelaysMs"] as JsonObject)?.Remove(name);
        }
    }

    public static int Voters(JsonObject document) => document.All("nodes").Count(node => node.Text("votes") != "0");

    private static void EndTwoNode(JsonObject document)
    {
        var quorum = document["quorum"]!.AsObject();
        if (quorum.Text("policy") != "two-node")
            return;
        quorum["policy"] = "majority";
        quorum["acceptSplitRisk"] = false;
    }

    /// <summary>An entry that named only this node goes too, because an empty list would mean all nodes.</summary>
    private static void Forget(JsonObject owner, string list, string node)
    {
        foreach (var entry in owner.All(list).ToList())
        {
            if (entry["nodes"] is not JsonArray { Count: > 0 } nodes)
                continue;
            nodes.RemoveAll(named => named?.ToString() == node);
            if (nodes.Count == 0)
                entry.Detach();
        }
    }
}
