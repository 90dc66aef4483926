using System.Net;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Contracts;

/// <summary>What a probe tests. It runs on a client's machine, so it gets no secret, no command and nothing about the nodes.</summary>
/// <param name="Topology">Only the timing, the VIPs and their client checks.</param>
public sealed record ProbeTargets(long Revision, ClusterTopology Topology)
{
    /// <param name="url">The probe's own. If it leads to a VIP, it becomes its check of that service, or else of the group.</param>
    public static ProbeTargets Of(long revision, ClusterTopology topology, Uri? url)
    {
        var written = topology.Groups.Where(group => group.ClientCheck is not null).Select(g => g.Name).ToHashSet(StringComparer.Ordinal);
        topology = DefaultClientChecks.AddForProbe(topology);
        var (groups, services, own) = (new List<Group>(), new List<VirtualService>(), CheckOf(url));
        foreach (var declared in topology.Groups)
        {
            var group = EnabledResources.Of(declared);
            if (!ClientCheck.IsTested(group))
                continue;

            // A condition's path is meant for the nodes, and a probe would take it for a declared check.
            if (!written.Contains(group.Name) && group.ClientCheck is { } derived)
                group = group with { ClientCheck = DefaultClientChecks.Connect with { Port = derived.Port } };
            var checks = ClientCheck.Of(topology, group).Where(one => IsHarmless(one.Check)).ToList();
            if (own is not null && group.Resources.Count == declared.Resources.Count && ClientCheck.VipOf(group, own.Address) is { } vip)
            {
                var service = IpvsCompiler.ServicesOf(topology, group).FirstOrDefault(one =>
                    one is { Protocol: IpvsProtocol.Tcp, Address: { } address } && one.Port == own.Port
                    && ClientCheck.IsSame(address, vip));
                checks.RemoveAll(one => one.Service?.Name == service?.Name);
                checks.Add(new(group, service, own with { IntervalMs = 1_000 }, vip));
            }

            groups.Add(VipsOf(group) with { ClientCheck = checks.Find(one => one.Service is null)?.Check });
            services.AddRange(checks.Where(one => one.Service is not null).Select(ServiceOf));
        }

        return new(revision, new() { Name = topology.Name, Timing = topology.Timing, Groups = groups, VirtualServices = services });
    }

    private static HealthCheck? CheckOf(Uri? url) => url is { IsAbsoluteUri: true } && IPAddress.TryParse(url.DnsSafeHost, out var address)
        ? new() { Type = CheckType.Negotiate, Service = "http", Address = address.ToString(), Port = url.Port, Request = url.PathAndQuery }
        : null;

    private static bool IsHarmless(HealthCheck check) => check is { Type: not CheckType.Command, Command.Count: 0 }
        && SecretPlaces.In(new() { Name = "", Groups = [new() { Name = "", ClientCheck = check }] }).Count == 0;

    private static Group VipsOf(Group group) => new()
    {
        Name = group.Name,
        Resources =
        [
            .. group.Resources.OfType<IpResource>().Select(vip =>
                new IpResource { Name = vip.Name, Address = vip.Address, Routed = group.IsInCloud(vip) ? true : vip.Routed }),
            .. group.Resources.OfType<DirectorResource>().Select(director => new DirectorResource { Name = director.Name }),
        ],
    };

    private static VirtualService ServiceOf(ClientCheck check) => new()
    {
        Name = check.Service!.Name,
        Group = check.Group.Name,
        Address = check.Address,
        Port = check.Service.Port,
        Protocol = check.Service.Fwmark is null ? check.Service.Protocol : IpvsProtocol.Tcp,
        ClientCheck = check.Check,
    };
}
