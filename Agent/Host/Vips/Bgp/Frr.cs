using System.Net;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <summary>
/// The socket on which vtysh talks to bgpd, which spares a process for each poll. A command ends with a NUL, and its answer with three
/// NULs and a status byte.
/// </summary>
internal sealed class Frr : RoutingDaemon
{
    /// <summary>FRR gives it to the routes that it originates.</summary>
    private const int LocalWeight = 32_768;

    private FrrPolicy? _policy;

    /// <summary>Why zebra would not tell bgpd of a new address; null: it answers, or its socket is not beside bgpd's.</summary>
    public static Sentence? ZebraTrouble(BgpRouting routing)
    {
        var socket = Path.Combine(Path.GetDirectoryName(SocketOf(routing)) ?? "", "zebra.vty");
        return File.Exists(socket)
            && Query(routing with { Socket = socket }, zebra => ((Frr)zebra).Exchange("show version\0"), out var trouble) is null
            ? trouble : null;
    }

    public override List<BgpSession> Sessions()
    {
        using var neighbours = Ask("show bgp neighbors json");
        return [.. Members(neighbours.RootElement).Where(neighbour => Text(neighbour.Value, "bgpState") is not null).Select(Session)];
    }

    public override IEnumerable<ExportedRoute> Exports(PeeringReport peering)
    {
        (string Name, bool Carried)[] families = [("ipv4", peering.CarriesIpv4), ("ipv6", peering.CarriesIpv6)];
        foreach (var (family, _) in families.Where(family => family.Carried))
        {
            using var routes = Ask($"show bgp {family} unicast neighbors {peering.Name} advertised-routes json");
            foreach (var route in Members(At(routes.RootElement, "advertisedRoutes")))
            {
                var isLocal = At(route.Value, "weight") is { ValueKind: JsonValueKind.Number } weight && weight.GetDouble() >= LocalWeight;
                if (HostOf(route.Name) is { } host)
                    yield return new(host, IsLearned: !isLocal);
            }
        }
    }

    public override IEnumerable<IPAddress> WouldReject(PeeringReport peering, IReadOnlyList<IPAddress> vips)
    {
        var (family, policy) = (FamilyOf(vips[0]), _policy ??= ReadPolicy());
        using var neighbour = Ask($"show bgp neighbors {peering.Name} json");
        var settings = At(neighbour.RootElement, peering.Name, "addressFamilyInfo", family + "Unicast");
        var (map, list) = (Text(settings, "routeMapForOutgoingAdvertisements"), Text(settings, "outgoingUpdatePrefixFilterList"));
        return Text(settings, "outboundEbgpRequiresPolicy") is not null ? vips : vips.Where(vip => !policy.MayExport(vip, map, list));
    }

    protected override bool IsComplete(ReadOnlySpan<byte> answer) => answer is [.., 0, 0, 0, _];

    private static BgpSession Session(JsonProperty neighbour)
    {
        var (fields, state) = (neighbour.Value, Text(neighbour.Value, "bgpState")!);
        var report = new PeeringReport(neighbour.Name, Text(fields, "bgpNeighborAddr") ?? neighbour.Name, state)
        {
            CarriesIpv4 = Carries("ipv4Unicast"),
            CarriesIpv6 = Carries("ipv6Unicast"),
            RouterId = state == "Established" ? Text(fields, "remoteRouterId") : null,
            Bfd = Text(fields, "peerBfdInfo", "status"),
        };
        string?[] aliases = [Text(fields, "nbrDesc"), Text(fields, "peerGroup")];
        // FRR's default, the helper mode, announces the capability too. Only BFD then makes the router drop a dead node's routes.
        var mode = Text(fields, "gracefulRestartInfo", "localGrMode")?.TrimEnd('*');
        return new(report, [.. aliases.OfType<string>()], mode == "Restart" || (mode == "Helper" && report.Bfd is null));

        bool Carries(string family) => state == "Established"
            && At(fields, "neighborCapabilities", "multiprotocolExtensions", family, "advertisedAndReceived").ValueKind
                == JsonValueKind.True;
    }

    private static JsonElement At(JsonElement value, params string[] path) => path.Aggregate(value, (parent, name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var child) ? child : default);

    private static string? Text(JsonElement value, params string[] path) =>
        At(value, path) is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;

    private static List<JsonProperty> Members(JsonElement value) =>
        value.ValueKind == JsonValueKind.Object ? [.. value.EnumerateObject()] : [];

    private FrrPolicy ReadPolicy()
    {
        Exchange("enable\0");
        return new(Exchange("write terminal\0")[..^4]);
    }

    private JsonDocument Ask(string command) => JsonDocument.Parse(Exchange(command + "\0").AsMemory(..^4));
}
