using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>What the directors' tables show of a real server that leaves or returns. Null means that nothing is waited for.</summary>
internal static class DrainProgress
{
    /// <summary>In a large fleet a node's counters may date from before the drain, and their zero then proves nothing.</summary>
    public static Sentence? OpenConnections(ClusterStatus now, string service, string server) => Connections(now, service, server) switch
    {
        1 => (Sentence)$"one connection is still open",
        > 1 and var open => (Sentence)$"{open} connections are still open",
        _ => now.Nodes.Where(n => n is { Connected: true, CountersAt: not null })
            .FirstOrDefault(n => n.Report?.RevisionNumber < now.Cluster.Revision)
            is { } behind ? (Sentence)$"waits for {behind.Name}" : null,
    };

    /// <summary>Until the server's machine can be switched off without a client noticing.</summary>
    public static Sentence? UntilUnused(ClusterView view, ServiceServer one)
    {
        var rows = Rows(view, one);
        var entries = rows.Select(row => EntryIn(row, one)).OfType<DestinationReport>().ToList();
        if (rows.Count > 0 && entries.Count == 0)
            return null; // the director has ended the drain, whatever a standby still counts
        if (entries.Exists(entry => entry is { Weight: > 0, Fallback: false }))
            return $"{one.Name} still gets new connections";
        // The table does not count UDP flows as connections. They move when the server leaves it.
        if (entries.Exists(entry => !entry.Fallback) && one.Service.Protocol == IpvsProtocol.Udp)
            return $"{one.Name} may still have UDP flows";
        return OpenConnections(view.Status, one.Service.Name, one.Endpoint) is { } open ? (Sentence)$"{one.Name}: {open}" : null;
    }

    /// <summary>Until the directors give the server clients. Nothing is expected of a server that is configured to get none.</summary>
    public static Sentence? UntilUsed(ClusterView view, ServiceServer one)
    {
        var isMissing = Rows(view, one).Exists(row => EntryIn(row, one) is not { Weight: > 0 });
        return isMissing && IsCandidate(one) ? (Sentence)$"{one.Name} gets no connections yet" : null;
    }

    /// <summary>Until the tables are known. A director that does not report may send clients to the server all the same.</summary>
    public static Sentence? UntilSeen(ClusterView view, ServiceServer one)
    {
        if (ServiceOf(view, one) is not { } service)
            return null;
        if (Directors(view, one).Find(director => director.Table.Kind == TableKind.None) is { } withoutTable)
            return $"{withoutTable.Node} does not report its IPVS table";
        if (service.Director is not null && !IsActiveActive(view, one))
            return null;
        var topology = view.Status.Topology;
        var silent = topology.Nodes.Select(node => node.Name).Where(node => topology.MayDirect(node) && !view.IsReporting(node))
            .FirstOrDefault(node => view.Reports.Count == 0 || view.IsSeenByPeers(node));
        return silent is null ? null : (Sentence)$"{silent} is not reporting";
    }

    /// <summary>The state of servers whose drains have ended, once nothing is waited for.</summary>
    public static IEnumerable<Sentence> Reached(ClusterView view, string name, IReadOnlyList<ServiceServer> servers)
    {
        var used = servers.Where(one => IsUsed(view, one)).ToList();
        if (used.Count == 0)
            return servers.Skip(1).Select(WhyUnused);
        var services = NameList.Of(used.Select(one => one.Service.Name).Distinct(StringComparer.Ordinal));
        return servers.Except(used).Select(WhyUnused).Append((Sentence)$"{name} gets connections of {services} again.");
    }

    /// <summary>Null: one of these servers gets connections. Otherwise <see cref="Reached"/> tells of all but the first.</summary>
    public static Sentence? Unused(ClusterView view, IReadOnlyList<ServiceServer> servers) =>
        servers.Count == 0 || servers.Any(one => IsUsed(view, one)) ? null : WhyUnused(servers[0]);

    /// <summary>The reporting directors that get the service's clients. An active-active group has several.</summary>
    public static List<NodeReport> Directors(ClusterView view, ServiceServer one)
    {
        if (ServiceOf(view, one)?.Director is not { } first)
            return [];
        return IsActiveActive(view, one) ? [.. GroupOf(view, one.Service)!.Owners.Select(view.ReportOf).OfType<NodeReport>()] : [first];
    }

    public static GroupView? GroupOf(ClusterView view, VirtualService service) =>
        IpvsCompiler.Holders(view.Status.Topology).GetValueOrDefault(service.Name) is { } holder ? view.Group(holder.Name) : null;

    private static bool IsUsed(ClusterView view, ServiceServer one) => IsCandidate(one) && Rows(view, one).Count > 0;

    private static Sentence WhyUnused(ServiceServer unused) => IsCandidate(unused)
        ? (Sentence)$"{unused.Name} is not drained, but no reporting director has its service."
        : $"{unused.Name} is not drained, but gets no connections: its weight is 0, or its check is off.";

    private static bool IsCandidate(ServiceServer one) => ServerHealth.Candidates(one.Service).Contains(one.Server);

    private static bool IsActiveActive(ClusterView view, ServiceServer one) =>
        GroupOf(view, one.Service)?.Enabled.IsActiveActive() == true;

    private static ServiceView? ServiceOf(ClusterView view, ServiceServer one) =>
        view.Services.FirstOrDefault(service => service.Declared.Name == one.Service.Name);

    private static List<ServiceReport> Rows(ClusterView view, ServiceServer one) =>
        [.. Directors(view, one).SelectMany(director => director.Table.Services).Where(row => row.Name == one.Service.Name)];

    private static DestinationReport? EntryIn(ServiceReport row, ServiceServer one) =>
        row.Destinations.FirstOrDefault(destination => destination.Remote == one.Endpoint);

    /// <summary>
    /// A dead director has no connections. One that has only lost the portal may still have those of its last report. A standby's are
    /// copies, which outlast the originals if a sync message is lost, so they count only while no director runs the group.
    /// </summary>
    private static long Connections(ClusterStatus now, string service, string server)
    {
        var view = ClusterView.Of(now);
        var alive = now.Nodes.Where(node => view.IsReporting(node.Name) || !view.HasQuorum || view.Members.Contains(node.Name))
            .Select(node => node.Report).OfType<NodeReport>().ToList();
        var group = IpvsCompiler.Holders(now.Topology).GetValueOrDefault(service)?.Name;
        var owners = alive.FindAll(report => group is not null && report.Runs(group));
        return (owners.Count > 0 ? owners : alive).SelectMany(report => report.Table.Services).Where(row => row.Name == service)
            .SelectMany(row => row.Destinations).Where(d => d.Remote == server).Sum(d => (long)d.ActiveConnections);
    }
}
