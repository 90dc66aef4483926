using System.Globalization;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Simulation.Databases;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>A topology as it is told line by line.</summary>
internal sealed class Declarations
{
    private static readonly Vocabulary<Declarations> Sentences = Known();

    public ClusterTopology Topology { get; private set; } = new()
    {
        Name = "scenario",
        Paths = [new HeartbeatPath { Name = "front", Kind = PathKind.Unicast }, new HeartbeatPath { Name = "back", Kind = PathKind.Unicast }],
    };

    /// <value>By machine; read when the machine is switched on.</value>
    public Dictionary<string, TimeSpan> Watchdogs { get; } = new(StringComparer.Ordinal);

    /// <value>Machines without a gate, and how long their addresses outlast the right to run at most.</value>
    public Dictionary<string, TimeSpan> Lifetimes { get; } = new(StringComparer.Ordinal);

    /// <value>Machines whose VIP filter is nftables alone.</value>
    public HashSet<string> WithoutEbpf { get; } = new(StringComparer.Ordinal);

    /// <value>Machines whose agents are of the first version.</value>
    public HashSet<string> Outdated { get; } = new(StringComparer.Ordinal);

    /// <value>Null: everything takes its shortest, so that only causes show. Else clocks, hosts and the network differ as the seed has it.</value>
    public ulong? Seed { get; private set; }

    /// <value>An address that answers twice is no fault while the network is cut.</value>
    public bool BearsSplits { get; private set; }

    /// <inheritdoc cref="Cluster.OneInterface"/>
    public bool OneInterface { get; private set; }

    /// <param name="changes">Declarations, separated by semicolons.</param>
    public static Declarations Of(string changes, ClusterTopology? before = null)
    {
        var declared = before is null ? new Declarations() : new Declarations { Topology = before };
        return changes.Split("; ").FirstOrDefault(change => !declared.Take(change)) is { } unknown
            ? throw new FormatException($"\"{unknown}\" declares nothing") : declared;
    }

    public bool Take(string line) => Sentences.Say(this, line) is not null;

    private static Vocabulary<Declarations> Known()
    {
        var known = new Vocabulary<Declarations>();
        known.Add("everything takes its time by seed {number}", (d, a) => d.Seed = ulong.Parse(a[0], CultureInfo.InvariantCulture));
        known.Add("two halves may run", (d, _) => d.BearsSplits = true);
        known.Add("{count} paths", (d, a) => d.Topology = d.Topology with { Paths = [.. Enumerable.Range(1, Words.Number(a[0])).Select(i => new HeartbeatPath { Name = $"path{i}", Kind = PathKind.Unicast })] });
        known.Add("{count} nodes", (d, a) => d.Topology = d.Topology with
        {
            Nodes = [.. Enumerable.Range(1, Words.Number(a[0])).Select(i => new Node { Name = $"host{i}", Roles = [NodeRole.Director] })],
        });
        known.Add("add {node}", (d, a) => d.Topology = d.Topology with { Nodes = [.. d.Topology.Nodes, new Node { Name = a[0], Roles = [NodeRole.Director] }] });
        known.Add("remove {node}", (d, a) => d.Topology = d.Topology with { Nodes = [.. d.Topology.Nodes.Where(node => node.Name != a[0])] });
        known.Add("{node} has priority {number}", (d, a) => d.Node(a[0], node => node with { Priority = Words.Number(a[1]) }));
        known.Add("{node} has {number} votes", (d, a) => d.Node(a[0], node => node with { Votes = Words.Number(a[1]) }));
        known.Add("{node} only votes", (d, a) => d.Node(a[0], node => node with { Roles = [NodeRole.Member] }));
        known.Add("{node} is in maintenance", (d, a) => d.Node(a[0], node => node with { Maintenance = true }));
        known.Add("{node} is out of maintenance", (d, a) => d.Node(a[0], node => node with { Maintenance = false }));
        known.Add("{node} is declared standby", (d, a) => d.Node(a[0], node => node with { Standby = true }));
        known.Add("{node} has an agent of the first version", (d, a) => d.Outdated.Add(a[0]));
        known.Add("{node} has no gate: its addresses last {time...} longer", (d, a) => d.Lifetimes[a[0]] = Words.Time(a[1]));
        known.Add("no eBPF on {nodes...}", (d, a) => d.WithoutEbpf.UnionWith(Words.List(a[0])));
        known.Add("{node} has a watchdog of {time...}", (d, a) => d.Watchdogs[a[0]] = Words.Time(a[1]));

        known.Add("quorum by majority", (d, _) => d.Quorum(new Shared.Topology.Quorum()));
        known.Add("quorum as two nodes", (d, _) => d.Quorum(new Shared.Topology.Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true }));
        known.Add("quorum by ping", (d, _) => d.Quorum(new Shared.Topology.Quorum { Policy = QuorumPolicy.Ping, PingGroup = "gateway", AcceptSplitRisk = true }));
        known.Add("quorum with witness {node}", (d, a) => d.Quorum(new Shared.Topology.Quorum { Policy = QuorumPolicy.Witness, Witness = a[0] }));
        known.Add("without quorum {policy}", (d, a) => d.Quorum(d.Topology.Quorum with { NoQuorum = Enum.Parse<NoQuorumPolicy>(a[0], ignoreCase: true) }));
        known.Add("safety {safety}", (d, a) => d.Topology = d.Topology with { Safety = Enum.Parse<Safety>(a[0], ignoreCase: true) });
        known.Add("keepalive {time...}", (d, a) => d.Topology = d.Topology with { Timing = d.Topology.Timing with { KeepaliveMs = Words.Ms(a[0]), WarntimeMs = Words.Ms(a[0]) * 2 } });
        known.Add("deadtime {time...}", (d, a) => d.Topology = d.Topology with { Timing = d.Topology.Timing with { DeadtimeMs = Words.Ms(a[0]) } });
        known.Add("initdead {time...}", (d, a) => d.Topology = d.Topology with { Timing = d.Topology.Timing with { InitdeadMs = Words.Ms(a[0]) } });
        known.Add("failback on", (d, _) => d.Topology = d.Topology with { Failback = new Failback { Mode = FailbackMode.On } });
        known.Add("failback off", (d, _) => d.Topology = d.Topology with { Failback = new Failback() });
        known.Add("failback after {time...}", (d, a) => d.Topology = d.Topology with { Failback = new Failback { Mode = FailbackMode.After, AfterMs = Words.Ms(a[0]) } });
        known.Add("fence device for {nodes...}", (d, a) => d.Topology = d.Topology with { FenceDevices = [new FenceDevice { Name = "power-switch", Agent = "fence_apc", Nodes = Words.List(a[0]) }] });
        known.Add("the fence device only switches off", (d, _) => d.Topology = d.Topology with
        {
            FenceDevices = [.. d.Topology.FenceDevices.Select(device => device with { Action = FenceAction.Off })],
        });

        known.Add("group {name} of {resources...}", (d, a) => d.Group(a[0], group => group with { Resources = [.. Words.List(a[1]).Select(Resource)] }));
        known.Add("no group {name}", (d, a) => d.Topology = d.Topology with { Groups = [.. d.Topology.Groups.Where(group => group.Name != a[0])] });
        known.Add("{group} prefers {nodes...}", (d, a) => d.Group(a[0], group => group with { Preferences = Preferences(a[1]) }));
        known.Add("{group} runs only on {nodes...}", (d, a) => d.Group(a[0], group => group with { Preferences = [.. Words.List(a[1]).Select(node => new NodePreference(node, 0))], PreferredOnly = true }));
        known.Add("{group} never runs on {node}", (d, a) => d.Group(a[0], group => group with { Preferences = [.. group.Preferences, new NodePreference(a[1], -1)] }));
        known.Add("{group} runs with {group}", (d, a) => d.Constrain(a[0], ConstraintKind.With, a[1]));
        known.Add("{group} runs apart from {group}", (d, a) => d.Constrain(a[0], ConstraintKind.Apart, a[1]));
        known.Add("{group} runs after {group}", (d, a) => d.Constrain(a[0], ConstraintKind.After, a[1]));
        known.Add("{group} has stickiness {number}", (d, a) => d.Group(a[0], group => group with { Stickiness = Words.Number(a[1]) }));
        known.Add("{group} moves after {number} failures", (d, a) => d.Group(a[0], group => group with { MigrationThreshold = Words.Number(a[1]) }));
        known.Add("{group} forgets failures after {time...}", (d, a) => d.Group(a[0], group => group with { FailureTimeoutMs = Words.Ms(a[1]) }));
        known.Add("{group} has failback on", (d, a) => d.Group(a[0], group => group with { Failback = new Failback { Mode = FailbackMode.On } }));
        known.Add("{group} has failback off", (d, a) => d.Group(a[0], group => group with { Failback = new Failback() }));
        known.Add("{group} has a probe port", (d, a) => d.Group(a[0], group => group with
        {
            ProbePort = 61_000 + d.Topology.Groups.Count(other => other.ProbePort is not null),
        }));
        known.Add("{group} moves when it is not served", (d, a) => d.Group(a[0], group => group with { MoveWhenNotServed = true }));
        known.Add("{group} stays when it is not served", (d, a) => d.Group(a[0], group => group with { MoveWhenNotServed = null }));
        known.Add("{group} is routed", (d, a) =>
        {
            d.Topology = d.Topology with { Routing = new BgpRouting { Daemon = BgpDaemon.Bird } };
            d.Group(a[0], g => g with { Resources = [.. g.Resources.Select(r => r is IpResource ip ? ip with { Routed = true } : r)] });
        });
        known.Add("{group} tracks a script with weight {number}", (d, a) => d.Group(a[0], group => group with
        {
            Conditions = [new ScriptCondition { Name = "check", Command = ["check"], Weight = Words.Number(a[1]) }],
        }));
        known.Add("{group} has notify hooks", (d, a) => d.Group(a[0], group => group with
        {
            Notify = [.. Enum.GetValues<NotifyEvent>().Select(on => new NotifyHook { On = on, Command = ["notify"] })],
        }));
        known.Add("{group} waits for a hook", (d, a) => d.Group(a[0], group => group with
        {
            Notify = [new NotifyHook { On = NotifyEvent.Start, Command = ["commit"], WaitMs = 500 }],
        }));
        known.Add("{group} is disabled", (d, a) => d.Group(a[0], group => group with { Disabled = true }));
        known.Add("{group} is enabled", (d, a) => d.Group(a[0], group => group with { Disabled = false }));
        known.Add("when {resource} fails: {action}", (d, a) => d.Each(a[0], resource => resource with { OnFail = Enum.Parse<FailureAction>(a[1], ignoreCase: true) }));
        known.Add("{resource} never commits alone", (d, a) => d.Each(a[0], clone => (OcfResource)clone with { CommitAlone = false }));
        known.Add("{resource} may commit alone", (d, a) => d.Each(a[0], clone => (OcfResource)clone with { CommitAlone = true }));
        known.Add("{resource} tolerates two copies", (d, a) => d.Each(a[0], resource => resource with { Exclusive = false }));
        AddPolicies(known);
        return known;
    }

    private static void AddPolicies(Vocabulary<Declarations> known)
    {
        known.Add("services are held for {time...}", (d, a) =>
            d.Topology = d.Topology with { Timing = d.Topology.Timing with { HoldMs = Words.Ms(a[0]) } });
        known.Add("the fence device waits {time...}", (d, a) => d.Topology = d.Topology with
        {
            FenceDevices = [.. d.Topology.FenceDevices.Select(device => device with { DelayMs = Words.Ms(a[0]) })],
        });
        known.Add("the fence device is {agent}", (d, a) => d.Topology = d.Topology with
        {
            FenceDevices = [.. d.Topology.FenceDevices.Select(device => device with { Agent = a[0] })],
        });
        known.Add("heartbeats and VIPs share an interface", (d, _) => d.OneInterface = true);
        known.Add("{group} is taken over by {policy}", (d, a) =>
            d.Group(a[0], group => group with { Takeover = Enum.Parse<TakeoverPolicy>(a[1], ignoreCase: true) }));
        known.Add("{group} restarts with {group}", (d, a) => d.Group(a[0], group => group with
        {
            Constraints = [.. group.Constraints, new GroupConstraint(ConstraintKind.After, a[1]) { Restart = true }],
        }));
        known.Add("{group} optionally starts after {group}", (d, a) => d.Group(a[0], group => group with
        {
            Constraints = [.. group.Constraints, new GroupConstraint(ConstraintKind.After, a[1]) { Optional = true }],
        }));
        known.Add("{group} has failback after {time...}", (d, a) =>
            d.Group(a[0], group => group with { Failback = new Failback { Mode = FailbackMode.After, AfterMs = Words.Ms(a[1]) } }));
        known.Add("{resource} has a start timeout of {time...}", (d, a) =>
            d.Each(a[0], resource => resource with { StartTimeoutMs = Words.Ms(a[1]) }));
        known.Add("{group} never fails back to {node}", (d, a) => d.Group(a[0], group => group with
        {
            Preferences = [.. group.Preferences.Select(p => p.Node == a[1] ? p with { Failback = new Failback() } : p)],
        }));
        known.Add("{group} has scores from {number} to {number}", (d, a) =>
            d.Group(a[0], group => group with { ScoreRange = new(Words.Number(a[1]), Words.Number(a[2])) }));
        known.Add("{group} tracks no carrier", (d, a) => d.Group(a[0], group => group with
        {
            Resources = [.. group.Resources.Select(r => r is IpResource vip ? vip with { TrackCarrier = false } : r)],
        }));
        known.Add("{group} has many VIPs", (d, a) => d.AddVips(a[0], ProbeGroup.ManyVips));
        known.Add("{group} has {number} more VIPs", (d, a) => d.AddVips(a[0], Words.Number(a[1])));
        known.Add("{group} is active-active", (d, a) =>
            d.Group(a[0], group => group with { Resources = [.. group.Resources.Select(r => r with { OnEveryMember = true })] }));
        known.Add("{group} is unmanaged", (d, a) => d.Group(a[0], group => group with { Unmanaged = true }));
        known.Add("{group} is managed", (d, a) => d.Group(a[0], group => group with { Unmanaged = null }));
        known.Add("resource {resource} is disabled", (d, a) => d.Each(a[0], resource => resource with { Disabled = true }));
        known.Add("resource {resource} is enabled", (d, a) => d.Each(a[0], resource => resource with { Disabled = null }));
    }

    private void AddVips(string name, int count) => Group(name, group => group with
    {
        Resources = [.. group.Resources, .. Enumerable.Range(1, count).Select(i => Resource($"198.51.100.{i}"))],
    });

    /// <summary>The times of examples/postgresql-paf.yaml.</summary>
    private static Resource AsInGuide(Resource resource, int monitorIntervalMs) =>
        resource with { StartTimeoutMs = 60_000, StopTimeoutMs = 60_000, MonitorIntervalMs = monitorIntervalMs };

    /// <summary>An address by itself, or a kind and a name. The primary role of the clone X is named X-primary.</summary>
    private static Resource Resource(string text) => text.Split(' ') switch
    {
        ["service", var name] => new SystemdResource { Name = name, Unit = name },
        ["ocf", var name] => new OcfResource { Name = name, Type = name, StartTimeoutMs = 2_000 },
        ["command", var name, "running", var program] =>
            new CommandResource { Name = name, Start = [program, "start"], Stop = [program, "stop"], Monitor = [program, "status"] },
        ["mount", var name] => new FilesystemResource { Name = name, Device = "/dev/" + name, Directory = "/" + name, FsType = "ext4" },
        ["vm", var name] => new VmResource { Name = name, Config = $"/etc/libvirt/{name}.xml" },
        ["migrating", "vm", var name] => new VmResource { Name = name, Config = $"/etc/libvirt/{name}.xml", AllowMigrate = true },
        ["clone", var name] => new SystemdResource { Name = name, Unit = name, OnEveryMember = true },
        ["promotable", var name] => new OcfResource { Name = name, Type = "drbd", OnEveryMember = true, Promotable = true },
        ["coordinated", var name] => (OcfResource)Resource("promotable " + name) with { Type = "pgsqlms", Coordinated = true },
        ["stateful", var name] =>
            (OcfResource)AsInGuide(Resource("promotable " + name), 4_000) with { Type = SimulatedDatabase.AgentType },
        ["database", var name] => (OcfResource)Resource("stateful " + name) with { Coordinated = true },
        ["role", var name] => AsInGuide(Resource("primary " + name), 3_000),
        ["drbd", var name] => (OcfResource)Resource("promotable " + name) with
        {
            Parameters = new Dictionary<string, string>(StringComparer.Ordinal) { ["drbd_resource"] = name },
        },
        ["primary", var name] => new PrimaryResource { Name = name, Of = name.Replace("-primary", "", StringComparison.Ordinal) },
        ["primaries", var name] => Resource("primary " + name) with { OnEveryMember = true },
        ["route", var network] => new RouteResource { Name = network, Destination = network, Via = "192.0.2.254" },
        [var address, "via", var device] => new IpResource { Name = address, Address = address, Interface = device },
        ["attached", var address] => new IpResource { Name = address, Address = address, Attach = ["/usr/bin/attach"] },
        ["macvlan", var address] => (IpResource)Resource(address + " via eth0") with
        {
            VirtualMac = new() { Address = "00:00:5e:00:01:33", Device = "vrrp.51" },
        },
        ["table", var name] => new DirectorResource { Name = name },
        [var address] when System.Net.IPAddress.TryParse(address, out _) => new IpResource { Name = address, Address = address },
        _ => throw new FormatException($"\"{text}\" is no resource: an address, or service, mount, vm, clone, route or table with a name"),
    };

    private static List<NodePreference> Preferences(string text) =>
        [.. Words.List(text).Select(part => part.Split(' ') is [var node, var score] ? new NodePreference(node, Words.Number(score)) : new NodePreference(part, 100))];

    private void Quorum(Shared.Topology.Quorum quorum) => Topology = Topology with { Quorum = quorum };

    private void Node(string name, Func<Node, Node> change)
    {
        if (!Topology.Nodes.Any(node => node.Name == name))
            throw new FormatException($"there is no node {name}");
        Topology = Topology with { Nodes = [.. Topology.Nodes.Select(node => node.Name == name ? change(node) : node)] };
    }

    /// <summary>A new one has the cluster's defaults.</summary>
    private void Group(string name, Func<Group, Group> change)
    {
        var known = Topology.Groups.Any(group => group.Name == name);
        Topology = Topology with
        {
            Groups = known ? [.. Topology.Groups.Select(group => group.Name == name ? change(group) : group)] : [.. Topology.Groups, change(new Group { Name = name })],
        };
    }

    private void Constrain(string group, ConstraintKind kind, string other) =>
        Group(group, declared => declared with { Constraints = [.. declared.Constraints, new GroupConstraint(kind, other)] });

    private void Each(string resource, Func<Resource, Resource> change)
    {
        if (!Topology.Groups.Any(group => group.Resources.Any(r => r.Name == resource)))
            throw new FormatException($"there is no resource {resource}");
        Topology = Topology with
        {
            Groups = [.. Topology.Groups.Select(group => group with { Resources = [.. group.Resources.Select(r => r.Name == resource ? change(r) : r)] })],
        };
    }
}
