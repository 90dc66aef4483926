using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>What goes beyond VIPs, programs and one director: pairs, clones, conditions, fencing, and every single field.</summary>
internal sealed partial class Edits
{
    private int _number;

    /// <value>False: only the basic edits, which real agents on plain hosts can carry out too.</value>
    public bool UsesAllFields { get; init; }

    /// <summary>A cluster with some history, so that an edit meets features that are in use.</summary>
    public ClusterTopology GrownCluster()
    {
        var topology = Cluster(random.Pick([2, 2, 3, 3, 3, 3, 3, 5]));
        if (topology.Nodes.Count == 2)
            topology = topology with { Quorum = new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true } };
        for (var left = random.Below(6); left > 0; left--)
            topology = Draw(topology, (g, other) => OfFeatures(topology, g, other)).Draft;
        for (var left = random.Below(8); left > 0; left--)
            topology = Draw(topology, (_, _) => OfField(topology)).Draft;
        return topology;
    }

    /// <summary>One try of what <see cref="Valid"/> does when it has picked one of these fields.</summary>
    public Edit OfFieldAmong(ClusterTopology now, IReadOnlySet<string> fields) => Draw(now, (_, _) => OfField(now, fields), mostTries: 1);

    /// <summary>A step ends after some seconds of calm, so it would miss a later failback.</summary>
    private static bool EndsSoon(ClusterTopology draft) =>
        draft.Groups.SelectMany(g => g.Preferences.Select(p => p.Failback).Append(g.Failback)).Append(draft.Failback)
            .All(failback => failback is not { Mode: FailbackMode.After, AfterMs: > 5_000 });

    /// <summary>Each field is as likely as any other, however many parts have it.</summary>
    private Edit? OfField(ClusterTopology now, IReadOnlySet<string>? among = null)
    {
        var places = TopologyParts.In(now).SelectMany(part => TopologyParts.FieldsOf(part.GetType()).Select(field => (part, field)))
            .GroupBy(place => TopologyParts.NameOf(place.field), StringComparer.Ordinal)
            .Where(same => among?.Contains(same.Key) != false && FieldValues.Has(same.First().field)).ToList();
        if (places.Count == 0)
            return null;
        var (part, field) = random.Pick(random.Pick(places).ToList());
        var value = FieldValues.Draw(field, field.GetValue(part), random, Number());
        var shown = JsonSerializer.Serialize(value, field.PropertyType, ContractJson.Default);
        return new($"set {TopologyParts.NameOf(field)} {part.GetType().GetProperty("Name")?.GetValue(part)} to {shown}",
            now.Replace(part, TopologyParts.With(part, field, value)));
    }

    private Edit? OfFeatures(ClusterTopology now, Group g, Group other) => random.Below(16) switch
    {
        < 3 when OtherResource(Number()) is var resource =>
            new($"append {resource.Name} to {g.Name}", With(now, g with { Resources = [.. g.Resources, resource] })),
        < 6 => new($"switch the condition of {g.Name}", With(now, g with { Conditions = g.Conditions is null ? [Condition()] : null })),
        < 8 => OfFencing(now),
        < 10 when now.Groups.Count < 5 => AddClone(now, g),
        10 => OfQuorum(now),
        11 => OfPaths(now),
        12 when g != other => new($"tie {g.Name} also to {other.Name}", With(now, g with
        {
            Constraints = [.. g.Constraints.TakeLast(random.Below(2)), new(random.Pick(Enum.GetValues<ConstraintKind>()), other.Name)],
        })),
        13 when g.Unmanaged != true => new($"switch whether {g.Name} is a clone", Cloned(now, g, !g.OnEveryMember)),
        14 when g.Resources[0] is IpResource vip && Vip().Address is var address => new($"renumber {vip.Name}",
            now.Replace(vip, vip with { Address = address, Interface = "eth0", VirtualMac = _serial % 2 == 0 ? Mac() : null }) with
            {
                VirtualServices = [.. now.VirtualServices.Select(s => s.Address == vip.Address ? s with { Address = address } : s)],
            }),
        15 when now.VirtualServices is [{ RealServers: [var server, ..] } service, ..] => Number() % 2 == 0
            ? new("tunnel to a server", now.Replace(server, server with
            {
                Forwarding = ForwardingMethod.Ipip,
                Tunnel = random.OneIn(2) ? new(IpvsTunnelType.Gue, 6_080) : new(),
                UpperThreshold = 500,
            }))
            : new("persistent UDP with a fallback", With(now, service with
            {
                Protocol = IpvsProtocol.Udp,
                Persistence = new(),
                Fallback = new("10.77.5.1", 80, ForwardingMethod.Masq),
            })),
        _ => null,
    };

    private Edit? OfFeatureTypos(ClusterTopology now, Group g) => random.Below(2) switch
    {
        0 when g is { Disabled: false, Unmanaged: not true } => new($"a condition of {g.Name} that never passes",
            With(now, g with { Conditions = [new ProcessCondition { Name = SimulatedChecks.Wrong, Process = "ngnix" }] }),
            Mistake.Hidden, g.Name),
        1 when now.FenceDevices is [{ Nodes.Count: > 0 } device, ..] => new($"a wrong password for {device.Name}",
            now.Replace(device, device with { Parameters = new Dictionary<string, string> { ["password"] = SimulatedChecks.Wrong } }),
            Mistake.CostsFailover, g.Name),
        _ => null,
    };

    private Resource OtherResource(int n) => random.Pick<Resource>(
    [
        new SystemdResource { Name = $"unit{n}", Unit = $"unit{n}.service" },
        new LsbResource { Name = $"script{n}", Script = $"script{n}" },
        new FilesystemResource { Name = $"mount{n}", Device = $"/dev/disk{n}", Directory = $"/srv/data{n}", FsType = "ext4" },
        new VmResource { Name = $"guest{n}", Config = $"/etc/guest{n}.xml" },
        new RouteResource { Name = $"route{n}", Destination = $"10.80.{n}.0/24", Interface = "eth0", Via = "10.77.0.1" },
        new RouteResource { Name = $"route{n}", Destination = $"10.80.{n}.0/24", Type = RouteType.Blackhole },
        new RuleResource { Name = $"rule{n}", Priority = n, Table = random.OneIn(2) ? n : null },
        new RuleResource { Name = $"rule{n}", Priority = n, TableName = $"table{n}" },
        new CommandResource { Name = $"command{n}", Start = ["/bin/start"], Stop = ["/bin/stop"] },
    ]);

    private NodeCondition Condition() => random.Pick<NodeCondition>(
    [
        new ScriptCondition { Name = "script", Command = ["/bin/check"] },
        new ProcessCondition { Name = "process", Process = "nginx" },
        new SystemdCondition { Name = "unit", Unit = "nginx.service" },
        new InterfaceCondition { Name = "link", Interface = "eth2" },
        new TcpCondition { Name = "port" },
        new HttpCondition { Name = "page" },
        new CheckCondition { Name = "name", Check = new() { Type = CheckType.Negotiate, Service = "dns" } },
        new FileCondition { Name = "file", Path = "/run/track" },
    ]) with
    { Weight = random.Pick([0, 0, -150, 150]) };

    private Edit OfFencing(ClusterTopology now)
    {
        var device = new FenceDevice { Name = $"switch{Number()}", Agent = "fence_apc", Nodes = [.. now.Nodes.Select(node => node.Name)] };
        return now.FenceDevices switch
        {
            [] => new("add fencing",
                now with { FenceDevices = [device], Groups = [.. now.Groups.Select(g => g with { Takeover = null })] }),
            [var first, ..] when !random.OneIn(3) => new("fence through two devices", now with
            {
                FenceDevices = [first, device],
                FenceLevels = [new() { Name = "both", Nodes = device.Nodes, Devices = [first.Name, device.Name] }],
            }),
            _ => new("remove fencing", now with { FenceDevices = [], FenceLevels = null }),
        };
    }

    private Edit AddClone(ClusterTopology now, Group user)
    {
        var program = Program() with { OnEveryMember = true, Promotable = random.OneIn(3) ? true : null };
        var clone = new Group { Name = $"clone{Number()}", Resources = [program] };
        var tied = program.Promotable is null && random.OneIn(2) ? user : user with
        {
            Constraints = [new(ConstraintKind.With, clone.Name), new(ConstraintKind.After, clone.Name)],
            Resources = program.Promotable is null ? user.Resources
                : [new PrimaryResource { Name = $"primary{Number()}", Of = program.Name }, .. user.Resources],
        };
        return new($"add {clone.Name}" + (tied == user ? "" : $" below {user.Name}"),
            With(now with { Groups = [.. now.Groups, clone] }, tied));
    }

    /// <summary>With VIPs, that is an active-active group.</summary>
    private static ClusterTopology Cloned(ClusterTopology now, Group group, bool isClone) => With(
        now with
        {
            Routing = now.Routing ?? new() { Daemon = BgpDaemon.Bird },
            VirtualServices = [.. now.VirtualServices.Select(s => s.Group == group.Name ? s with { Scheduler = "mh" } : s)],
        },
        group with
        {
            Resources = [.. group.Resources.Select(r =>
                (r is IpResource vip ? vip with { Routed = true } : r) with { OnEveryMember = isClone })],
        });

    private Edit OfQuorum(ClusterTopology now) => random.Below(3) switch
    {
        0 => new("switch the ping group", now with { PingGroups = now.PingGroups is [] ? [Gateway()] : [] }),
        1 => new("name a witness", now with { Quorum = new() { Policy = QuorumPolicy.Witness, Witness = now.Nodes[^1].Name } }),
        _ => new("let the gateway decide", now with
        {
            PingGroups = [Gateway()],
            Quorum = new() { Policy = QuorumPolicy.Ping, PingGroup = Gateway().Name, AcceptSplitRisk = true },
        }),
    };

    private VirtualMac Mac() => new() { Address = VirtualMac.OfRouter(_serial), Device = $"vmac{_serial}" };

    private static PingGroup Gateway() => new() { Name = "gateway", Addresses = ["10.77.0.1"] };

    private Edit OfPaths(ClusterTopology now)
    {
        var path = random.Pick<HeartbeatPath>(
        [
            new() { Name = $"path{Number()}", Kind = PathKind.Unicast },
            new() { Name = "multicast", Kind = PathKind.Multicast, Interface = "eth2", MulticastGroup = "239.0.0.1" },
            new() { Name = "network", Kind = PathKind.Broadcast, Network = "10.79.0.0" },
            new() { Name = "serial", Kind = PathKind.Serial, Device = "/dev/ttyS0" },
        ]);
        return new($"a second path: {path.Kind}", now with
        {
            Paths = [now.Paths[0], path],
            Nodes = [.. now.Nodes.Select((node, i) =>
                node with { Addresses = path.Kind == PathKind.Unicast ? [new(path.Name, $"10.78.0.{i + 1}")] : [] })],
        });
    }

    /// <summary>It fits into an address.</summary>
    private int Number() => 10 + (_number++ % 240);
}
