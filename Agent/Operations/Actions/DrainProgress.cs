using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;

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
        var service = ServiceOf(view, one);
        var entry = EntryIn(service, one);
        if (service?.Row is not null && entry is null)
            return null; // the director has ended the drain, whatever a standby still counts
        if (entry is { Weight: > 0, Fallback: false })
            return $"{one.Name} still gets new connections";
        // The table does not count UDP flows as connections. They move when the server leaves it.
        if (entry is { Fallback: false } && one.Service.Protocol == IpvsProtocol.Udp)
            return $"{one.Name} may still have UDP flows";
        return OpenConnections(view.Status, one.Service.Name, one.Endpoint) is { } open ? (Sentence)$"{one.Name}: {open}" : null;
    }

    /// <summary>Until a director gives the server clients. Nothing is expected of a server that is configured to get none.</summary>
    public static Sentence? UntilUsed(ClusterView view, ServiceServer one)
    {
        var service = ServiceOf(view, one);
        var isExpected = service?.Row is not null && ServerHealth.Candidates(one.Service).Contains(one.Server);
        return isExpected && EntryIn(service, one) is not { Weight: > 0 } ? (Sentence)$"{one.Name} gets no connections yet" : null;
    }

    private static ServiceView? ServiceOf(ClusterView view, ServiceServer one) =>
        view.Services.FirstOrDefault(service => service.Declared.Name == one.Service.Name);

    private static DestinationReport? EntryIn(ServiceView? service, ServiceServer one) =>
        service?.Row?.Destinations.FirstOrDefault(destination => destination.Remote == one.Endpoint);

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
