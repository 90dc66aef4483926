using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Actions;

/// <summary>One of the things that out-of-service does, in figures of now.</summary>
/// <param name="Key">Names its title; with <c>_Text</c>, the sentence below it.</param>
internal sealed record OutOfServiceStep(string Key, IReadOnlyDictionary<string, string> Data)
{
    public string Icon => Key switch
    {
        "Leave_Drain" or "Leave_NoDrain" => "droplets",
        "Leave_Move" or "Leave_NoMove" => "arrow-left-right",
        _ => "bell-off",
    };

    /// <summary>The drain comes before the move, as in the action. A real server without an agent is only drained.</summary>
    public static IReadOnlyList<OutOfServiceStep> All(ClusterStatus status, string node, DateTimeOffset now)
    {
        var drain = Drain(status, node, now);
        if (status.Topology.Nodes.All(one => one.Name != node))
            return [drain];
        return [drain, Move(status, node, now), Of("Leave_Silence", ("minutes", Number(ActionDefaults.SilenceMinutes)))];
    }

    private static OutOfServiceStep Drain(ClusterStatus status, string node, DateTimeOffset now)
    {
        var machines = ServerMachines.Of(status.Topology);
        var servers = (
            from service in ClusterView.Of(status, now).Services
            from server in service.Declared.RealServers
            where machines.At(server.Address)?.Name == node
            let endpoint = IpvsCompiler.ServerName(service.Declared, server)
            let entry = service.Row?.Destinations.FirstOrDefault(destination => destination.Remote == endpoint)
            select (Service: service.Declared.Name, Connections: (long)(entry?.ActiveConnections ?? 0))).ToList();
        var services = string.Join(", ", servers.Select(server => server.Service).Distinct(StringComparer.Ordinal));
        return Of(servers.Count > 0 ? "Leave_Drain" : "Leave_NoDrain",
            ("node", node), ("services", services), ("connections", Number(servers.Sum(server => server.Connections))));
    }

    private static OutOfServiceStep Move(ClusterStatus status, string node, DateTimeOffset now)
    {
        var groups = Consequences.GroupsOn(status, node, now);
        return Of(groups.Count > 0 ? "Leave_Move" : "Leave_NoMove", ("node", node), ("groups", string.Join(", ", groups)));
    }

    private static OutOfServiceStep Of(string key, params (string Name, string Value)[] data) =>
        new(key, data.ToDictionary(one => one.Name, one => one.Value, StringComparer.Ordinal));

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);
}
