using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Editing;

/// <summary>Adds virtual services to a topology's JSON, for the dialogs and the command lines.</summary>
public static class ServiceEdits
{
    /// <summary>The service is in no IPVS table until <see cref="ServiceHolder.Assign"/> puts it there.</summary>
    public static JsonObject Add(JsonObject document, JsonObject entry)
    {
        var service = document.AddCopy("virtualServices", entry);
        service["name"] ??= document.All("virtualServices").FreeName(UsualName(entry));
        return service;
    }

    /// <summary>The method that the servers of a new service most likely have.</summary>
    public static string UsualForwarding(ClusterTopology cluster) =>
        WordOf(cluster.VirtualServices.SelectMany(service => service.RealServers).Select(server => server.Forwarding).FirstOrDefault());

    public static string WordOf(ForwardingMethod method) => method.ToString().ToLowerInvariant();

    private static string UsualName(JsonObject entry) => (entry.Text("protocol"), entry.Text("port")) switch
    {
        _ when entry["fwmark"] is { } mark => $"mark-{mark}",
        (_, "") => "service",
        ("tcp", "80") => "http",
        ("tcp", "443") => "https",
        (_, "53") => "dns",
        var (protocol, port) => $"{protocol}-{port}",
    };
}
