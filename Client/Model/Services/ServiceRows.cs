using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Services;

/// <summary>The rows of the virtual service pages, from a snapshot.</summary>
public static class ServiceRows
{
    private static readonly PerSnapshot<IReadOnlyList<ServiceRow>> Told = new(Tell);

    /// <summary>Made once for everybody who looks.</summary>
    public static IReadOnlyList<ServiceRow> Of(ClusterStatus status, DateTimeOffset now) => Told.Of(status, now);

    /// <summary><c>address:port</c>, with brackets for IPv6.</summary>
    public static string Endpoint(string address, int port) =>
        IPAddress.TryParse(address, out var ip) && ip.AddressFamily == AddressFamily.InterNetworkV6
            ? string.Create(CultureInfo.InvariantCulture, $"[{ip}]:{port}")
            : string.Create(CultureInfo.InvariantCulture, $"{address}:{port}");

    /// <summary>Where a service's clients end up: the server's own port, or else the service's.</summary>
    public static string Remote(VirtualService service, RealServer server) => Endpoint(server.Address, server.Port == 0 ? service.Port : server.Port);

    /// <summary>ipvsadm's word for a forwarding method.</summary>
    public static string Forward(ForwardingMethod method) => method switch
    {
        ForwardingMethod.Masq => "Masq",
        ForwardingMethod.Ipip => "Tunnel",
        _ => "Route",
    };

    private static List<ServiceRow> Tell(ClusterStatus status, DateTimeOffset now)
    {
        var view = ClusterView.Of(status, now);
        // While every member reports, an old table says nothing: a service that is in no current one has no director.
        var seesAll = GroupRows.SeesAll(view);
        var directors = status.Nodes
            .Where(n => n.Report is not null && n.Report.Table.Kind != TableKind.None && (!seesAll || view.IsReporting(n.Name)))
            .Select(n => new DirectorWord(n, view.IsReporting(n.Name)))
            .OrderByDescending(d => d.Fresh)
            .ThenByDescending(d => d.Node.ReportedAt)
            .ToList();
        var nodes = status.Topology.Nodes.SelectMany(node => node.Addresses, (node, at) => (at.Address, node.Name))
            .ToLookup(node => node.Address, node => node.Name, StringComparer.Ordinal);
        var active = view.Services.ToLookup(s => s.Declared.Name, s => s.Director?.Node, StringComparer.Ordinal);
        var rows = status.Topology.VirtualServices
            .Select(s => Declared(s, active[s.Name].FirstOrDefault(), directors, seesAll, nodes))
            .Select(row => seesAll && HasNoDirector(view, row) ? row with { Servers = [.. row.Servers.Select(WithoutDirector)] } : row)
            .ToList();
        MarkOutOfService(rows, status.Topology);
        foreach (var node in status.Nodes.Where(n => view.IsReporting(n.Name)))
            rows.AddRange(node.Report!.Table.Services.Where(s => s.Name is null).Select(s => Foreign(node, s)));
        return rows;
    }

    private static void MarkOutOfService(List<ServiceRow> rows, ClusterTopology topology)
    {
        var away = topology.Nodes.Where(node => node.OutOfService is not null).Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        if (away.Count == 0)
            return;
        var hosts = new ServerNodes(topology);
        for (var i = 0; i < rows.Count; i++)
        {
            var declared = rows[i].Declared!.RealServers;
            rows[i] = rows[i] with { Servers = [.. rows[i].Servers.Zip(declared, Marked), .. rows[i].Servers.Skip(declared.Count)] };
        }

        ServerRow Marked(ServerRow row, RealServer server) =>
            row with { IsOutOfService = row.State is "drained" or "down" && away.Contains(hosts.Of(server) ?? "") };
    }

    /// <summary>From the director that gets its clients; else from whoever has it in a table, the newest report first.</summary>
    private static ServiceRow Declared(
        VirtualService service, string? active, List<DirectorWord> directors, bool seesAll, ILookup<string, string> nodes)
    {
        var director = directors.Find(d => d.Node.Name == active) ?? directors.Find(d => d.Answers(service))
            ?? directors.Find(d => d.Service(service) is not null);
        var fresh = director?.Fresh ?? seesAll;
        var others = directors.FindAll(d => d != director && d.Fresh && d.Answers(service) && d.Service(service) is not null);
        var report = director?.Service(service) is not { } first ? null
            : others.Aggregate(first, (sum, d) => DirectorSum.Of(sum, d.Service(service)!, d.Node.Report!.Table.SyncDaemons.Count > 0));
        var names = director is null ? null
            : string.Join(", ", others.Append(director).Select(d => d.Node.Name).Order(StringComparer.Ordinal));
        var checks = (director?.Checks(service) ?? []).ToLookup(c => c.RealServer, StringComparer.Ordinal);
        var lines = (report?.Destinations ?? []).ToLookup(d => d.Remote, StringComparer.Ordinal);
        var local = service.Fwmark?.ToString(CultureInfo.InvariantCulture) ?? Endpoint(service.Address ?? "", service.Port);
        var servers = service.RealServers
            .Select(s => Server(service, s, lines, checks, fresh) with { Name = s.Name ?? nodes[s.Address].FirstOrDefault() }).ToList();
        if (report is not null)
        {
            var declared = servers.Select(s => s.Remote).ToHashSet(StringComparer.Ordinal);
            servers.AddRange(report.Destinations.Where(d => !declared.Contains(d.Remote)).Select(d => Undeclared(d, fresh)));
        }

        return new ServiceRow(
            service.Name,
            service,
            report?.Protocol ?? (service.Fwmark is null ? service.Protocol.ToString().ToUpperInvariant() : "FWM"),
            local,
            report?.Scheduler ?? service.Scheduler,
            report?.Flags ?? "",
            names,
            director?.Node.Report!.Table.Kind ?? TableKind.None,
            director is null ? null : ReadAt(director.Node, report),
            fresh,
            report,
            servers)
        { Forwarded = director?.Node.Report!.Table.Forwarded == true };
    }

    /// <summary>A backup director keeps a table too, which no client reaches.</summary>
    private static bool HasNoDirector(ClusterView view, ServiceRow row) => row.Director is null
        || (view.ReportOf(row.Director) is { } report && !report.IsObserving()
            && view.Groups.Any(group => group.Owners.Count == 0 && Carries(group.Declared, row.Declared!))
            && !report.HeldAddresses().Contains(row.Declared!.Address, StringComparer.Ordinal));

    private static bool Carries(Group group, VirtualService service) => service.Address is null
        ? group.Name == service.Group
        : group.Resources.OfType<IpResource>().Any(ip => ip.Address == service.Address);

    private static ServerRow WithoutDirector(ServerRow server) => server.State is "down" or "foreign" or "fallback"
        ? server
        : server with { State = "idle", Grade = "warn", Why = "no-director" };

    /// <summary>By the portal's clock, whatever the node's shows.</summary>
    private static DateTimeOffset? ReadAt(NodeStatus node, ServiceReport? service) =>
        (node.CountersAt ?? node.ReportedAt) - (node.Report!.At - service?.ReadAt ?? TimeSpan.Zero);

    private static ServiceRow Foreign(NodeStatus node, ServiceReport service) => new(
        service.Local,
        Declared: null,
        service.Protocol,
        service.Local,
        service.Scheduler,
        service.Flags,
        node.Name,
        node.Report!.Table.Kind,
        ReadAt(node, service),
        Fresh: true,
        service,
        [.. service.Destinations.Select(d => Undeclared(d, fresh: true))]);

    private static ServerRow Server(VirtualService service, RealServer server, ILookup<string, DestinationReport> lines, ILookup<string, CheckReport> checks, bool fresh)
    {
        var remote = Remote(service, server);
        var line = lines[remote].FirstOrDefault();
        var check = checks[remote].FirstOrDefault();
        var (state, grade, why) = Judge(server, line, check, fresh);
        var weight = (int?)line?.Weight ?? (server.Drain ? 0 : server.Weight);
        return new(remote, line?.Forward ?? Forward(server.Forwarding), weight, line, check, state, grade, why) { Drain = server.Drain };
    }

    private static ServerRow Undeclared(DestinationReport line, bool fresh) =>
        new(line.Remote, line.Forward, (int)line.Weight, line, Check: null, line.Fallback ? "fallback" : "foreign", fresh ? "warn" : "unknown", Why: null);

    private static (string State, string Grade, string? Why) Judge(RealServer server, DestinationReport? line, CheckReport? check, bool fresh)
    {
        if (!fresh)
            return ("unknown", "unknown", "no-word");
        if (server.Drain && line is null)
            return ("drained", "warn", "drained");
        if (check?.State == CheckState.Down)
            return ("down", "bad", check.FailsSelfTest == true ? "fails-self-test" : "check-down");
        if (server.Drain)
            return ("draining", "warn", line!.Weight > 0 ? "drain-pending" : "drain");
        if (line is null)
            return ("out", "warn", check is null or { State: CheckState.Unknown } ? "not-checked" : "not-in-table");
        if (line.Weight == 0)
            return ("no-weight", "warn", "weight-zero");
        return check?.State == CheckState.Failing ? ("failing", "warn", null) : ("up", "good", null);
    }
}
