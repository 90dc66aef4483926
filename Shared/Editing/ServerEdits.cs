using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Editing;

/// <summary>Adds real servers to a topology's JSON, for the dialogs and the command lines.</summary>
public sealed class ServerEdits(ClusterTopology topology)
{
    /// <value>The cluster's real servers and nodes, one for each address.</value>
    public List<RealServer> Known { get; } = KnownIn(topology);

    /// <summary>New servers start with the forwarding, port and weight of the service's last one.</summary>
    public static JsonObject Defaults(JsonObject service)
    {
        var last = service.All("realServers").LastOrDefault()?.DeepClone().AsObject() ?? new JsonObject { ["forwarding"] = "gate" };
        foreach (var own in (string[])["name", "address", "check", "drain"])
            last.Remove(own);
        last["weight"] = Math.Max(1, (int?)last["weight"] ?? 1);
        return last;
    }

    public static void SetForwarding(JsonObject server, string method)
    {
        server["forwarding"] = method;
        if (method != "ipip")
            server.Remove("tunnel");
    }

    /// <summary>
    /// A node that becomes a real server for the first time gets that role, so that its agent sets up the VIP. With NAT the role
    /// would replace the node's default route, which is left for the user to decide.
    /// </summary>
    public static void GiveRoles(JsonObject document, List<JsonObject> added)
    {
        var others = document.All("virtualServices").SelectMany(service => service.All("realServers")).Except(added);
        var addresses = added.Where(server => server.Text("forwarding") != "masq").Select(server => server.Text("address"))
            .ToHashSet(StringComparer.Ordinal);
        addresses.ExceptWith(others.Select(server => server.Text("address")));
        foreach (var node in document.NodesButWitness())
        {
            if (node.All("addresses").Any(own => addresses.Contains(own.Text("address"))))
                node.SetRole("real-server", isHeld: true);
        }
    }

    /// <summary>Null if the word is neither a known name nor an address with an optional port.</summary>
    public JsonObject? Read(string word)
    {
        var text = Known.Find(known => known.Name == word)?.Address ?? word;
        if (!IPEndPoint.TryParse(text, out var endpoint) || !IsWrittenOut(text, endpoint.Address))
            return null;
        var server = new JsonObject { ["address"] = endpoint.Address.ToString() };
        if (endpoint.Port > 0)
            server["port"] = endpoint.Port;
        return server;
    }

    /// <param name="defaults">The values for fields that a picked server does not bring.</param>
    public List<JsonObject> AddTo(JsonObject service, List<JsonObject> picked, JsonObject defaults)
    {
        var added = picked.ConvertAll(server => service.AddCopy("realServers", server));
        foreach (var server in added)
        {
            foreach (var (field, value) in defaults)
                server[field] ??= value?.DeepClone();
            if (Known.Find(known => known.Address == server.Text("address"))?.Name is { } name)
                server["name"] ??= service.All("realServers").FreeName(name);
        }

        return added;
    }

    private static List<RealServer> KnownIn(ClusterTopology topology)
    {
        var servers = topology.VirtualServices.SelectMany(service => service.RealServers)
            .DistinctBy(server => server.Address, StringComparer.Ordinal)
            .Select(server => server with { Name = server.Name ?? NodeAt(server.Address) }).ToList();
        var nodes = topology.Nodes.Where(node => node.Addresses.Count > 0 && node.Name != topology.Quorum.Witness)
            .Where(node => !servers.Exists(server => server.Name == node.Name))
            .Select(node => new RealServer { Name = node.Name, Address = node.Addresses[0].Address });
        return [.. servers, .. nodes];

        string? NodeAt(string address) => topology.Nodes.FirstOrDefault(node => node.Addresses.Any(own => own.Address == address))?.Name;
    }

    /// <summary>The parser also takes 192.0.2 and octal numbers, which are typing errors here.</summary>
    private static bool IsWrittenOut(string text, IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 || text.Split(':')[0] == address.ToString();
}
