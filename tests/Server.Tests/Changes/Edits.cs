using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

internal enum Mistake
{
    None,

    /// <summary>The plan can know it, and a standby shows it before the owner has the revision.</summary>
    OnStandby,

    /// <summary>The plan can know it, because the nodes check the draft.</summary>
    Visible,

    /// <summary>It shows only when the resource starts.</summary>
    Hidden,

    /// <summary>As hidden, in a resource that is appended: the others need not notice.</summary>
    Appended,

    /// <summary>The new real servers do not answer. Only their checks show that.</summary>
    DeadServers,

    /// <summary>Clients notice nothing until a node fails.</summary>
    CostsFailover,
}

/// <param name="Group">The group that a mistake is in.</param>
internal sealed record Edit(string What, ClusterTopology Draft, Mistake Mistake = Mistake.None, string? Group = null);

/// <summary>Draws clusters, and an administrator's valid edits and typos.</summary>
internal sealed partial class Edits(Prng random)
{
    public const string Renamed = "-2";

    private static readonly int[] StartTimesMs = [40, 1_000, 3_000, 8_000];

    private int _serial = 10;

    public ClusterTopology Cluster(int nodes)
    {
        var directors = random.OneIn(4) ? 3 : 2;
        var vip = Vip();
        var topology = new ClusterTopology
        {
            Name = "changes",
            Failback = new() { Mode = random.OneIn(3) ? FailbackMode.Off : FailbackMode.On },
            Paths = [new() { Name = "lan", Kind = PathKind.Broadcast, Interface = "eth1" }],
            Nodes = [.. Enumerable.Range(1, nodes).Select(i => new Node
            {
                Name = $"n{i}",
                Priority = random.Below(100),
                Roles = [i <= directors ? NodeRole.Director : NodeRole.Member],
            })],
            VirtualServices =
                [new() { Name = "http", Group = "pool", Address = vip.Address, Port = 80, RealServers = [Server(), Server()] }],
        };
        return topology with
        {
            Groups =
            [
                NewGroup("web", [Vip(), Program()]), NewGroup("mail", [Vip(), Vip()]),
                NewGroup("pool", [vip, new DirectorResource { Name = "table" }]),
            ],
        };
    }

    public Edit Valid(ClusterTopology now) => Draw(now, (g, other) => random.Below(UsesAllFields ? 7 : 3) switch
    {
        0 => OfResources(now, g, other),
        1 => OfGroups(now, g, other),
        2 => random.OneIn(2) ? OfServices(now) : OfNodes(now),
        3 => OfFeatures(now, g, other),
        _ => OfField(now),
    });

    public Edit Typo(ClusterTopology now) => Draw(now, (g, _) =>
    {
        if (UsesAllFields && random.OneIn(5))
            return OfFeatureTypos(now, g);
        var fault = random.Pick(["fails", "hangs", "dies", "never runs", "missing"]);
        var (kind, program) = (fault == "missing" ? Mistake.Visible : Mistake.Hidden, g.Resources.OfType<OcfResource>().FirstOrDefault());
        var broken = program is null ? null : Replace(g, program, program.With("fault", fault));
        return g is { Disabled: true } or { Unmanaged: true } || g.Resources.Any(r => r.Disabled == true) ? null : random.Below(7) switch
        {
            0 or 1 when broken is not null => new($"break {program!.Name}: {fault}", With(now, broken), kind, g.Name),
            2 when broken is not null =>
                new($"rename {g.Name} and break {program!.Name}: {fault}", Rename(With(now, broken), broken), kind, g.Name),
            3 => new($"append a program to {g.Name}: {fault}",
                With(now, g with { Resources = [.. g.Resources, Program().With("fault", fault)] }),
                fault == "dies" ? Mistake.Hidden : Mistake.Appended, g.Name),
            4 when g.Resources[0] is IpResource vip && g.Constraints.Count == 0 => new($"wrong interface in {g.Name}",
                With(now, Replace(g, vip, vip with { Interface = SimulatedHosts.MissingInterface })), Mistake.OnStandby, g.Name),
            5 => new($"append a VIP with a wrong interface to {g.Name}",
                With(now, g with { Resources = [.. g.Resources, Vip() with { Interface = SimulatedHosts.MissingInterface }] }),
                    Mistake.Appended, g.Name),
            6 when now.VirtualServices is [{ Check.Type: not (CheckType.On or CheckType.Off) } service, ..] => new(
                $"dead servers for {service.Name}",
                With(now, service with { RealServers = [new() { Address = SimulatedTable.DeadNetwork + "1" }] }), Mistake.DeadServers,
                    service.Group),
            _ => null,
        };
    });

    private static ClusterTopology With(ClusterTopology now, params Group[] groups) =>
        now with { Groups = [.. now.Groups.Select(old => Array.Find(groups, g => g.Name == old.Name) ?? old)] };

    private static ClusterTopology With(ClusterTopology now, VirtualService service) =>
        now with { VirtualServices = [.. now.VirtualServices.Select(old => old.Name == service.Name ? service : old)] };

    private static ClusterTopology With(ClusterTopology now, Node node) =>
        now with { Nodes = [.. now.Nodes.Select(old => old.Name == node.Name ? node : old)] };

    private static Group Replace(Group group, Resource old, Resource next) =>
        group with { Resources = [.. group.Resources.Select(resource => ReferenceEquals(resource, old) ? next : resource)] };

    public static string OtherName(string name) =>
        name.EndsWith(Renamed, StringComparison.Ordinal) ? name[..^Renamed.Length] : name + Renamed;

    private static ClusterTopology Rename(ClusterTopology now, Group group)
    {
        string? New(string? name) => name == group.Name ? OtherName(name) : name;
        return now with
        {
            Groups = [.. now.Groups.Select(g =>
                g with { Name = New(g.Name)!, Constraints = [.. g.Constraints.Select(c => c with { Group = New(c.Group)! })] })],
            VirtualServices = [.. now.VirtualServices.Select(service => service with { Group = New(service.Group) })],
        };
    }

    /// <summary>Until the portal would accept one as a change.</summary>
    private Edit Draw(ClusterTopology now, Func<Group, Group, Edit?> draw, int mostTries = 200)
    {
        for (var tries = 0; tries < mostTries; tries++)
        {
            if (draw(random.Pick(now.Groups), random.Pick(now.Groups)) is { } edit && edit.Draft.Groups.Count > 0 && EndsSoon(edit.Draft)
                && edit.Draft.Groups.All(group => group.Resources.Count > 0) && !TopologyRules.Forbid(TopologyRules.Check(edit.Draft))
                && edit.Draft.VirtualServices.All(s =>
                    edit.Draft.Groups.Any(g => g.Resources.Any(r => (r as IpResource)?.Address == s.Address)))
                && CanonicalJson.Write(edit.Draft) != CanonicalJson.Write(now))
                return edit;
        }

        return new("describe", now with { Description = $"{_serial++}" });
    }

    private Edit? OfResources(ClusterTopology now, Group g, Group other)
    {
        var (program, last, rest) =
            (g.Resources.OfType<OcfResource>().FirstOrDefault(), g.Resources[^1], g.Resources.SkipLast(1).ToList());
        var mayTrade = g != other && g.Unmanaged != true && other.Unmanaged != true && last is IpResource;
        return random.Below(11) switch
        {
            0 => new($"append a VIP to {g.Name}", With(now, g with { Resources = [.. g.Resources, Vip()] })),
            1 => new($"append a program to {g.Name}", With(now, g with { Resources = [.. g.Resources, Program()] })),
            2 => new($"insert a VIP into {g.Name}", With(now, g with { Resources = [Vip(), .. g.Resources] })),
            3 => new($"remove the last of {g.Name}", With(now, g with { Resources = rest })),
            4 => new($"remove the first of {g.Name}", With(now, g with { Resources = [.. g.Resources.Skip(1)] })),
            5 when program is not null =>
                new($"change {program.Name}", With(now, Replace(g, program, program.With("version", $"{_serial++}")))),
            6 when program is not null =>
                new($"rename {program.Name}", With(now, Replace(g, program, program with { Name = OtherName(program.Name) }))),
            7 when mayTrade => new($"pass the last VIP of {g.Name} to {other.Name}",
                With(now, g with { Resources = rest }, other with { Resources = [.. other.Resources, last] })),
            8 when mayTrade && other.Resources.OfType<IpResource>().LastOrDefault() is { } theirs =>
                new($"exchange VIPs of {g.Name} and {other.Name}", With(now, Replace(g, last, theirs), Replace(other, theirs, last))),
            9 => new($"switch the last of {g.Name}",
                With(now, Replace(g, last, last with { Disabled = last.Disabled == true ? null : true }))),
            10 when program is not null =>
                new($"time {program.Name}", With(now, Replace(g, program, program with { StopTimeoutMs = 20_000 + _serial++ }))),
            _ => null,
        };
    }

    private Edit? OfGroups(ClusterTopology now, Group g, Group other) => random.Below(9) switch
    {
        0 when g.Unmanaged != true => new($"rename {g.Name}", Rename(now, g)),
        1 or 2 => new($"prefer another node for {g.Name}", With(now, g with { Preferences = Preferences() })),
        3 when g.Unmanaged != true => new($"switch {g.Name}", With(now, g with { Disabled = !g.Disabled })),
        4 when now.Groups.Count < 5 =>
            new("add a group", now with { Groups = [.. now.Groups, NewGroup($"g{_serial++}", [Vip(), Program()])] }),
        5 => new($"remove {g.Name}", now with { Groups = [.. now.Groups.Where(kept => kept != g)] }),
        6 when g != other => new($"tie {g.Name} to {other.Name}", With(now, g with
        {
            Constraints = g.Constraints.Count > 0
                ? [] : [new(random.Pick([ConstraintKind.With, ConstraintKind.After, ConstraintKind.Apart]), other.Name)],
        })),
        7 => new("switch failback",
            now with { Failback = new() { Mode = now.Failback.Mode == FailbackMode.On ? FailbackMode.Off : FailbackMode.On } }),
        8 when !g.Disabled =>
            new($"switch the management of {g.Name}", With(now, g with { Unmanaged = g.Unmanaged == true ? null : true })),
        _ => null,
    };

    private Edit? OfServices(ClusterTopology now) => now.VirtualServices is not [var s, ..] ? null : random.Below(7) switch
    {
        0 => new("describe", now with { Description = $"{_serial++}" }),
        1 => new("weigh",
            With(now, s with { RealServers = [.. s.RealServers.Select(server => server with { Weight = random.Below(3) })] })),
        2 => new("add a server", With(now, s with { RealServers = [.. s.RealServers, Server()] })),
        3 => new("remove a server", With(now, s with { RealServers = [.. s.RealServers.Skip(1)] })),
        4 => new("replace the servers", With(now, s with { RealServers = [Server(), Server()] })),
        5 => new("add a service",
            now with { VirtualServices = [.. now.VirtualServices, s with { Name = $"s{_serial}", Port = 1_000 + _serial++ }] }),
        _ => new("remove a service", now with { VirtualServices = [.. now.VirtualServices.Skip(1)] }),
    };

    private Edit? OfNodes(ClusterTopology now)
    {
        var node = random.Pick(now.Nodes);
        var keepalive = random.Pick([250, 500, 1_500]);
        return random.Below(6) switch
        {
            0 or 1 => new($"rank {node.Name}", With(now, node with { Priority = random.Below(100) })),
            2 => new($"switch the standby of {node.Name}", With(now, node with { Standby = !node.Standby })),
            3 => new($"keepalive {keepalive}",
                now with { Timing = new() { KeepaliveMs = keepalive, WarntimeMs = 2 * keepalive, DeadtimeMs = 4 * keepalive } }),
            4 when now.Nodes.Count > 3 && node.Name != "n1" =>
                new($"switch the vote of {node.Name}", With(now, node with { Votes = 1 - node.Votes })),
            5 when now.Nodes.Count > 3 => new($"remove {node.Name}", now with
            {
                Nodes = [.. now.Nodes.Where(kept => kept != node)],
                Groups = [.. now.Groups.Select(g => g with { Preferences = [.. g.Preferences.Where(p => p.Node != node.Name)] })],
            }),
            _ => null,
        };
    }

    private Group NewGroup(string name, Resource[] resources) =>
        new() { Name = name, Resources = resources, Preferences = Preferences(), Takeover = TakeoverPolicy.Timeout };

    private NodePreference[] Preferences() => [new(random.OneIn(2) ? "n1" : "n2", 100)];

    private IpResource Vip() => new() { Name = $"ip{_serial}", Address = $"10.77.0.{_serial++}" };

    private OcfResource Program() => SimulatedHosts.Program($"app{_serial++}", random.Pick(StartTimesMs));

    private RealServer Server() => new() { Address = $"10.77.1.{_serial++}" };
}
