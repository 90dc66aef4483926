using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>A rule of the routing policy, by rtnetlink.</summary>
internal sealed class DeclaredRule(RuleResource resource, IKernel kernel) : RoutingEntry(resource.Table, resource.TableName)
{
    protected override void Add(uint table) => kernel.Routes.Add(Rule(table));

    protected override void Remove(uint table) => kernel.Routes.Remove(Rule(table));

    protected override bool Exists(uint table) => kernel.Routes.Rules().Contains(Rule(table));

    private NetworkRule Rule(uint table) => new(
        (uint)resource.Priority, Network(resource.From, RoutingText.IsIpv6(resource)), Network(resource.To, RoutingText.IsIpv6(resource)),
        table)
    {
        Fwmark = (uint)(resource.Fwmark ?? 0),
        Incoming = resource.IncomingInterface,
        Outgoing = resource.OutgoingInterface,
    };
}
