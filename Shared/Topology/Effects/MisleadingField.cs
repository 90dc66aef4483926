using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Topology.Effects;

/// <summary>A field of a topology to which a row of <see cref="FieldEffects"/> applies.</summary>
/// <param name="Pointer">It begins with a group or a virtual service.</param>
internal sealed record MisleadingField(string Pointer, string Code, Effect Effect, Func<Sentence> Explain)
{
    public const string NoEffect = "no-effect";

    /// <summary>A field can lose its effect with another, as negateReceive does with receive.</summary>
    private const int MostRounds = 3;

    /// <param name="holders">By virtual service: the group whose director holds it.</param>
    public static IEnumerable<MisleadingField> AllIn(ClusterTopology topology, IReadOnlyDictionary<string, Group> holders)
    {
        var directing = holders.Values.Select(group => group.Name).ToHashSet(StringComparer.Ordinal);
        var kernel = KernelOf(topology, directing, holders);
        var ofGroups = topology.Groups.SelectMany((group, i) => OfGroup(group, directing.Contains(group.Name), kernel, $"/groups/{i}"));
        var ofServices = topology.VirtualServices.SelectMany((service, i) =>
            OfService(service, holders.GetValueOrDefault(service.Name), $"/virtualServices/{i}"));
        return ofGroups.Concat(ofServices);
    }

    /// <summary>The topology without the fields that have no effect, and their pointers. It behaves the same.</summary>
    public static (ClusterTopology Topology, List<string> Removed) RemoveAll(ClusterTopology topology)
    {
        var removed = new List<string>();
        for (var round = 0; round < MostRounds; round++)
        {
            var holders = IpvsCompiler.Holders(topology);
            var pointers = AllIn(topology, holders).Where(one => one.Effect is Effect.None).Select(one => one.Pointer).ToList();
            if (pointers.Count == 0)
                break;
            var document = JsonNode.Parse(CanonicalJson.Write(topology))!;
            foreach (var steps in pointers.Select(JsonPointer.Steps))
                (JsonPointer.Find(document, steps[..^1]) as JsonObject)?.Remove(steps[^1]);
            topology = CanonicalJson.ReadStored(document.ToJsonString());
            removed.AddRange(pointers);
        }

        return (topology, removed);
    }

    private static List<MisleadingField> OfGroup(Group group, bool holdsService, SharedKernel kernel, string at)
    {
        var found = new List<MisleadingField>();
        if (group.ClientCheck is { Type: not CheckType.Off } check)
            found.AddRange(Of(FieldEffects.Check, new(check, Service: null, IsClientCheck: true), at + "/clientCheck"));
        foreach (var (i, condition) in (group.Conditions ?? []).Index())
        {
            if (condition is CheckCondition { Check: var asked })
                found.AddRange(Of(FieldEffects.Check, CheckUse.OfCondition(asked), $"{at}/conditions/{i}/check"));
        }

        foreach (var (i, resource) in group.Resources.Index())
        {
            if (resource is DirectorResource director)
                found.AddRange(Of(FieldEffects.Director, new(director, holdsService, kernel), $"{at}/resources/{i}"));
        }

        return found;
    }

    private static List<MisleadingField> OfService(VirtualService service, Group? holder, string at)
    {
        var found = Of(FieldEffects.Service, new(service, holder), at).ToList();
        found.AddRange(Of(FieldEffects.Check, new(service.Check, service, IsClientCheck: false), at + "/check"));
        if (service.ClientCheck is { } clientCheck)
            found.AddRange(Of(FieldEffects.Check, new(clientCheck, service, IsClientCheck: true), at + "/clientCheck"));
        var lowestWeight = service.RealServers.Select(server => server.Weight).Where(weight => weight > 0).DefaultIfEmpty().Min();
        foreach (var (i, server) in service.RealServers.Index())
        {
            found.AddRange(Of(FieldEffects.Server, new(server, service, lowestWeight), $"{at}/realServers/{i}"));
            if (server.Check is { } check)
                found.AddRange(Of(FieldEffects.Check, new(check, service, IsClientCheck: false), $"{at}/realServers/{i}/check"));
        }

        return found;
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

    private static IEnumerable<MisleadingField> Of<T>(FieldTable<T> table, T part, string at) =>
        table.Misleading(part).Select(row => new MisleadingField($"{at}/{row.Field}", row.Code, row.Effect, () => row.Warning(part)));
}
