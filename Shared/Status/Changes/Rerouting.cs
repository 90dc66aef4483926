using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>Where a plain change alters the clients' way. There, only an observer's next test shows that they are still served.</summary>
internal sealed class Rerouting
{
    private readonly bool _interrupts;
    private readonly HashSet<string> _services;
    private readonly HashSet<string> _groups = new(StringComparer.Ordinal);

    public Rerouting(ClusterTopology after, TopologyPlan plan)
    {
        _interrupts = plan.Impacts.Any(impact => impact.To is not null);
        _services = new(plan.Changes.SelectMany(change => ServicesOf(change, after)), StringComparer.Ordinal);

        // A group's own check may go through any of its services. After an announced stop, its failure would be no harm.
        if (plan.Impacts.All(impact => impact.Effect != ImpactEffect.Stop))
            _groups.UnionWith(after.Groups.Where(HasChangedService).Select(group => group.Name));

        bool HasChangedService(Group group) => IpvsCompiler.ServicesOf(after, group).Any(service => _services.Contains(service.Name));
    }

    public bool Affects(ExpectedAnswer answer) => _interrupts || answer switch
    {
        { Service: { } service } => _services.Contains(service),
        _ => answer.Evidence > ServedEvidence.Ping && _groups.Contains(answer.Group),
    };

    private static IEnumerable<string> ServicesOf(TopologyChange change, ClusterTopology after) => change.Pointer.Split('/') switch
    {
        [_, "virtualServices", _, "clientCheck", ..] => [],
        [_, "virtualServices", var name, ..] => [name],
        [_, "virtualServices"] => after.VirtualServices.Select(service => service.Name),
        _ => [],
    };
}
