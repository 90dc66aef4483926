using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>What a change does to the directors' IPVS tables, which a virtual cluster lacks, and to the connections in them.</summary>
internal sealed class TableChange(ClusterView view, ClusterTopology before, ClusterTopology after)
{
    /// <value>The same on every director. A server that is new is shown as it is once it answers.</value>
    public IReadOnlyList<IpvsOperation> Operations => field ??= Compute();

    /// <summary>Connections of the directors that answer for an address now.</summary>
    /// <param name="leaving">Why a group loses all its connections; null: it does not.</param>
    public IReadOnlyList<HurtConnections> Hurt(Func<string, string?> leaving)
    {
        var hurt = new List<HurtConnections>();
        var holders = IpvsCompiler.Holders(before);
        var groups = before.VirtualServices
            .ToLookup(s => s.Name, s => s.Group ?? holders.GetValueOrDefault(s.Name)?.Name, StringComparer.Ordinal);
        ILookup<(string, string), IpvsOperation>? operations = null;
        foreach (var report in view.Reports)
        {
            foreach (var service in report.Table.Services.Where(s => s.Destinations.Any(d => d.ActiveConnections > 0)))
            {
                if (groups[service.Name ?? ""].FirstOrDefault() is not { } group || view.OwnerOf(group) != report.Node)
                    continue;
                operations ??= Operations.ToLookup(o => (IpvsadmText.Local(o.ServiceKey), IpvsadmText.Protocol(o.ServiceKey)));
                if (leaving(group) is { } why)
                    Add(hurt, report.Node, service, service.Destinations, server: false, why);
                else
                    HurtBy(hurt, report.Node, service, [.. operations[(service.Local, service.Protocol)]]);
            }
        }

        return hurt;
    }

    private static void HurtBy(List<HurtConnections> hurt, string node, ServiceReport service, List<IpvsOperation> operations)
    {
        if (operations.OfType<DeleteService>().Any())
            Add(hurt, node, service, service.Destinations, server: false, "service-removed");
        foreach (var gone in operations.OfType<DeleteDestination>())
            Add(hurt, node, service, service.Destinations.Where(d => d.Remote == IpvsCompiler.Endpoint(gone.Destination)), server: true, "server-removed");
        foreach (var changed in operations.OfType<EditDestination>())
            Add(hurt, node, service, service.Destinations.Where(d => d.Remote == IpvsCompiler.Endpoint(changed.Destination.Key) && d.Forward != IpvsadmText.Forward(changed.Destination.Forwarding)), server: true, "forwarding-changed");
    }

    private static void Add(List<HurtConnections> hurt, string node, ServiceReport service, IEnumerable<DestinationReport> destinations, bool server, string why)
    {
        var all = destinations.ToList();
        if (all.Sum(d => (long)d.ActiveConnections) is > 0 and var open)
            hurt.Add(new(node, service.Name ?? service.Local, server ? all[0].Remote : null, open, why));
    }

    private IReadOnlyList<IpvsOperation> Compute()
    {
        var health = before.VirtualServices.Concat(after.VirtualServices).Select(service => service.Name).Distinct(StringComparer.Ordinal)
            .ToDictionary(name => name, view.HealthOf, StringComparer.Ordinal);
        bool IsUp(VirtualService service, RealServer server) => health[service.Name].IsUp(service, server);
        var now = IpvsCompiler.Compile(before, before.Groups.Select(g => g.Name), IsUp);
        return IpvsDiff.Compute(now, IpvsCompiler.Compile(after, after.Groups.Select(g => g.Name), IsUp), now.Services.Select(s => s.Service.Key).ToHashSet());
    }
}
