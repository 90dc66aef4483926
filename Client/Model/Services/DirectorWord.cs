using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Services;

/// <summary>What one director says of its table, found by service: a table may hold thousands.</summary>
internal sealed class DirectorWord(NodeStatus node, bool fresh)
{
    private readonly ILookup<string?, ServiceReport> _services = node.Report!.Table.Services.ToLookup(s => s.Name, StringComparer.Ordinal);
    private readonly ILookup<string, CheckReport> _checks = node.Report.Checks.ToLookup(c => c.Service, StringComparer.Ordinal);
    private readonly HashSet<string> _addresses = node.Report.HeldAddresses().ToHashSet(StringComparer.Ordinal);

    public NodeStatus Node => node;

    /// <value>Recent enough to vouch for.</value>
    public bool Fresh => fresh;

    /// <summary>It holds the service's address.</summary>
    public bool Answers(VirtualService service) => service.Address is { } address && _addresses.Contains(address);

    /// <summary>Null: it is not in the table.</summary>
    public ServiceReport? Service(VirtualService service) => _services[service.Name].FirstOrDefault();

    public IEnumerable<CheckReport> Checks(VirtualService service) => _checks[service.Name];
}
