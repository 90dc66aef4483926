using System.Net;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>A route, by rtnetlink.</summary>
internal sealed class DeclaredRoute(RouteResource resource, IKernel kernel) : RoutingEntry(resource.Table, resource.TableName)
{
    protected override void Add(uint table) => kernel.Routes.Add(Route(table));

    protected override void Remove(uint table) => kernel.Routes.Remove(Route(table));

    protected override bool Exists(uint table) => kernel.Routes.Has(Route(table));

    private static IPAddress? Address(string? text) => text is null ? null : IPAddress.Parse(text);

    /// <summary><c>default</c> is of the gateway's family.</summary>
    private NetworkRoute Route(uint table) => new(
        Network(resource.Destination == "default" ? null : resource.Destination,
            ipv6: resource.Via?.Contains(':', StringComparison.Ordinal) == true),
        Address(resource.Via), resource.Interface)
    {
        Table = table,
        Type = resource.Type,
        Metric = (uint)(resource.Metric ?? 0),
        Source = Address(resource.Source),
        OnLink = resource.OnLink is true,
        Prepend = resource.Prepend is true,
    };
}
