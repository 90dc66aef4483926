using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology.Effects;

namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>Applies <see cref="FieldEffects"/> to every part of a topology.</summary>
internal static class EffectRules
{
    public static void Check(ClusterTopology topology, Findings findings)
    {
        var holders = findings.Index.Holders;
        var directing = holders.Values.Select(group => group.Name).ToHashSet(StringComparer.Ordinal);
        var kernel = KernelOf(topology, directing, holders);
        foreach (var (i, group) in topology.Groups.Index())
        {
            if (group.ClientCheck is { Type: not CheckType.Off } check)
                Warn(FieldEffects.Check, new(check, Service: null, IsClientCheck: true), $"/groups/{i}/clientCheck", findings);
            foreach (var (j, condition) in (group.Conditions ?? []).Index())
            {
                if (condition is CheckCondition { Check: var asked })
                    Warn(FieldEffects.Check, CheckUse.OfCondition(asked), $"/groups/{i}/conditions/{j}/check", findings);
            }

            var holdsService = directing.Contains(group.Name);
            foreach (var (j, resource) in group.Resources.Index())
            {
                if (resource is DirectorResource director)
                    Warn(FieldEffects.Director, new(director, holdsService, kernel), $"/groups/{i}/resources/{j}", findings);
            }
        }

        foreach (var (i, service) in topology.VirtualServices.Index())
            Service(service, holders.GetValueOrDefault(service.Name), $"/virtualServices/{i}", findings);
    }

    private static void Service(VirtualService service, Group? holder, string at, Findings findings)
    {
        Warn(FieldEffects.Service, new(service, holder), at, findings);
        Warn(FieldEffects.Check, new(service.Check, service, IsClientCheck: false), at + "/check", findings);
        if (service.ClientCheck is { } clientCheck)
            Warn(FieldEffects.Check, new(clientCheck, service, IsClientCheck: true), at + "/clientCheck", findings);
        var lowestWeight = service.RealServers.Select(server => server.Weight).Where(weight => weight > 0).DefaultIfEmpty().Min();
        foreach (var (i, server) in service.RealServers.Index())
        {
            Warn(FieldEffects.Server, new(server, service, lowestWeight), $"{at}/realServers/{i}", findings);
            if (server.Check is { } check)
                Warn(FieldEffects.Check, new(check, service, IsClientCheck: false), $"{at}/realServers/{i}/check", findings);
        }
    }

    private static SharedKernel KernelOf(ClusterTopology topology, HashSet<string> directing, IReadOnlyDictionary<string, Group> holders)
    {
        var directors = topology.Groups.Where(group => directing.Contains(group.Name))
            .SelectMany(group => group.Resources).OfType<DirectorResource>().ToList();
        var conntrackDiffers = directors.Exists(one => one.Conntrack is true) && directors.Exists(one => one.Conntrack is false);
        var oneWay = topology.VirtualServices.FirstOrDefault(service => holders.ContainsKey(service.Name) && IsOneWay(service));
        return new(IdleTimeouts.Of(directors), conntrackDiffers, oneWay);
    }

    /// <summary>A firewall accepts UDP without ever seeing a reply, but not a handshake.</summary>
    private static bool IsOneWay(VirtualService service) => service is not { Fwmark: null, Protocol: IpvsProtocol.Udp }
        && service.RealServers.Any(server => server.Forwarding is not ForwardingMethod.Masq);

    private static void Warn<T>(FieldTable<T> table, T part, string at, Findings findings)
    {
        foreach (var row in table.Misleading(part))
            findings.Warning($"{at}/{row.Field}", row.Code, row.Warning(part));
    }
}
