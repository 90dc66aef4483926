using System.Net;
using System.Text.Json;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// A server that is added to a service without "forwarding" gets the method of the other servers. In a new service, and for a server
/// that uses direct routing today, the omission still means gate, because the short exports of earlier releases leave that value out.
/// </summary>
public static class OmittedForwarding
{
    /// <inheritdoc cref="OmittedFields.Fill"/>
    internal static ClusterTopology Fill(ClusterTopology written, JsonElement document, ClusterTopology current)
    {
        if (written.VirtualServices.All(UsesOnlyGate))
            return written;
        var entries = document.GetProperty("virtualServices").EnumerateArray();
        var existing = current.VirtualServices.ToDictionary(service => service.Name, StringComparer.Ordinal);
        var services = written.VirtualServices.Zip(entries, (service, entry) =>
            existing.TryGetValue(service.Name, out var before) ? Fill(service, entry, before) : service);
        return written with { VirtualServices = [.. services] };
    }

    public static bool UsesOnlyGate(VirtualService service) =>
        service.RealServers.All(server => server.Forwarding == ForwardingMethod.Gate);

    /// <summary>The director itself answers there, and only gate reaches it, whatever the other servers use.</summary>
    public static bool IsLoopback(string address) => IPAddress.TryParse(address, out var parsed) && IPAddress.IsLoopback(parsed);

    private static VirtualService Fill(VirtualService service, JsonElement entry, VirtualService before)
    {
        if (UsesOnlyGate(service))
            return service;
        var servers = service.RealServers.Zip(entry.GetProperty("realServers").EnumerateArray()).ToList();
        var direct = before.RealServers.Where(server => server.Forwarding == ForwardingMethod.Gate)
            .Select(server => server.Address).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var models = servers.Where(pair => !IsLoopback(pair.First.Address) && !IsOpen(pair)).Select(pair => pair.First).ToList();
        if (models.Select(server => server.Forwarding).Distinct().ToList() is not [var method])
            return service;
        var tunnel = models.Select(server => server.Tunnel).Distinct().ToList() is [var common] ? common : null;
        return service with
        {
            RealServers = [.. servers.Select(pair => IsOpen(pair) ? Follow(pair.First) : pair.First)],
            Fallback = IsFallbackOpen(service, entry, before) ? service.Fallback! with { Forwarding = method } : service.Fallback,
        };

        bool IsOpen((RealServer Server, JsonElement Entry) pair) =>
            Omits(pair.Entry, pair.Server.Address) && !direct.Contains(pair.Server.Address);

        RealServer Follow(RealServer server) => server with { Forwarding = method, Tunnel = server.Tunnel ?? tunnel };
    }

    private static bool IsFallbackOpen(VirtualService service, JsonElement entry, VirtualService before)
    {
        if (service.Fallback is not { } fallback)
            return false;
        var wasDirect = before.Fallback is { Forwarding: ForwardingMethod.Gate } old && old.Address == fallback.Address;
        return !wasDirect && Omits(entry.GetProperty("fallback"), fallback.Address);
    }

    private static bool Omits(JsonElement server, string address) => !server.TryGetProperty("forwarding", out _) && !IsLoopback(address);
}
