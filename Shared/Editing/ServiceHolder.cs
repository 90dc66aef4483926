using System.Text.Json.Nodes;

namespace ClusterPortal.Shared.Editing;

/// <summary>Puts a service into the IPVS table of the group that has its VIP. A service in no table would never answer.</summary>
public static class ServiceHolder
{
    /// <param name="original">The service that was edited or copied. Its table is used where no VIP decides, as for a mark.</param>
    public static void Assign(JsonObject document, JsonObject service, string original)
    {
        var groups = document.All("groups").ToList();
        var holder = groups.Find(group => HasVip(group, service.Text("address")))
            ?? groups.Find(group => Tables(group).Any(table => Names(table, original)));
        if (holder is null)
            return;

        var name = service.Text("name");
        service["group"] = holder.Text("name");
        foreach (var table in groups.Where(group => group != holder).SelectMany(Tables))
            table.RemoveAll(held => held?.ToString() == name);

        var tables = Tables(holder).ToList();
        if (tables.Count == 0)
            AddTable(document, holder);
        else if (!tables.Exists(table => table.Count == 0 || Names(table, name)))
            tables[0].Add((JsonNode)name);
    }

    /// <summary>Takes a removed service off the directors' lists. A last name stays, because an empty list would mean all.</summary>
    public static void Release(JsonObject document, string service)
    {
        foreach (var table in document.All("groups").SelectMany(Tables).Where(table => table.Count > 1))
            table.RemoveAll(held => held?.ToString() == service);
    }

    private static void AddTable(JsonObject document, JsonObject group) => group.AddCopy("resources", new JsonObject
    {
        ["kind"] = "director",
        ["name"] = document.Resources().FreeName("ipvs"),
        ["clone"] = group.All("resources").All(resource => resource.Text("clone") == "true"),
    });

    private static bool HasVip(JsonObject group, string address) =>
        group.All("resources").Any(resource => resource.Text("kind") == "ip" && resource.Text("address") == address);

    /// <summary>The list of services of each director resource. An empty list stands for all of the group.</summary>
    private static IEnumerable<JsonArray> Tables(JsonObject group) =>
        group.All("resources").Select(resource => resource["virtualServices"]).OfType<JsonArray>();

    private static bool Names(JsonArray table, string service) => table.Any(held => held?.ToString() == service);
}
