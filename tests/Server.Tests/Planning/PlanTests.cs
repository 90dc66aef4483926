using System.Net.Http.Json;
using ClusterPortal.Server.Tests.Trials;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Planning;

/// <summary>What a change would do, asked over REST of a cluster that reports.</summary>
[Collection(PortalCollection.Name)]
public sealed class PlanTests(PortalFixture portal)
{
    private readonly ClusterTopology _topology = Samples.Topology(Samples.Name());

    [Fact]
    public async Task Says_who_does_what_in_which_order_and_whom_it_hurts()
    {
        await portal.CreateAsync(_topology);
        await using var lb1 = await PlayedAgent.StartAsync(portal, _topology, "lb1", "lb1");
        await using var lb2 = await PlayedAgent.StartAsync(portal, _topology, "lb2", "lb1");
        await portal.UntilAsync(_topology.Name, s => s.Nodes.Count(n => n.Report is not null) == 2);
        var http = _topology.VirtualServices[0];

        var plan = await PlanAsync(_topology with { VirtualServices = [http with { RealServers = [http.RealServers[0] with { Weight = 3 }, new RealServer { Address = "192.0.2.23" }] }] });
        Assert.Equal(["lb2", "lb1", "web1", "web2"], plan.Nodes.Select(n => n.Node));
        Assert.Equal(["idle", "owner", "away", "away"], plan.Nodes.Select(n => n.Role));
        Assert.Equal(
            ["ipvsadm -a -t 192.0.2.100:80 -r 192.0.2.23:80 -g -w 1", "ipvsadm -e -t 192.0.2.100:80 -r 192.0.2.21:80 -g -w 3", "ipvsadm -d -t 192.0.2.100:80 -r 192.0.2.22:80"],
            plan.Nodes[0].Steps.Select(s => s.Command));
        Assert.StartsWith("IPVS_CMD_NEW_DEST", plan.Nodes[0].Steps[0].Netlink, StringComparison.Ordinal);
        Assert.Empty(plan.Moves);

        var without = await PlanAsync(_topology with { Groups = [], VirtualServices = [] });
        Assert.Equal(("vip", "lb1", null, "removed"), (without.Moves[0].Group, without.Moves[0].From, without.Moves[0].To, without.Moves[0].Reason));
        Assert.Contains(without.Nodes.Single(n => n.Node == "lb1").Steps, s => s.Command == "ip address del 192.0.2.100/24");
    }

    [Fact]
    public async Task Another_scheduler_gets_a_warning_and_needs_no_allowance()
    {
        await portal.CreateAsync(_topology);
        await using var lb1 = await PlayedAgent.StartAsync(portal, _topology, "lb1", "lb1");
        await using var lb2 = await PlayedAgent.StartAsync(portal, _topology, "lb2", "lb1");
        await portal.UntilAsync(_topology.Name, s => s.Nodes.Count(n => n.Report is not null) == 2);
        var http = _topology.VirtualServices[0];
        var changed = http with { Scheduler = "nq", DrainSeconds = 30 };

        var warning = Assert.Single(await WarningsAsync(changed));
        Assert.Equal(("/virtualServices/0/scheduler", "warning"), (warning.Pointer, warning.Severity));
        Assert.Single(await WarningsAsync(changed with { Name = "renamed" }));
        Assert.Empty(await WarningsAsync(changed with { Protocol = IpvsProtocol.Udp }));
        Assert.Empty(await WarningsAsync(changed with { Scheduler = http.Scheduler }));

        using var admin = portal.Admin();
        using var stored = await admin.GetAsync($"/api/v1/clusters/{_topology.Name}/topology");
        admin.DefaultRequestHeaders.IfMatch.Add(stored.Headers.ETag!);
        using var saved = await admin.PutAsync(
            $"/api/v1/clusters/{_topology.Name}/topology?allow=none", PortalFixture.Json(With(changed)));
        Assert.True(saved.IsSuccessStatusCode, await saved.Content.ReadAsStringAsync());

        ClusterTopology With(VirtualService service) => _topology with { VirtualServices = [service] };

        async Task<IEnumerable<ValidationProblem>> WarningsAsync(VirtualService service) =>
            (await PlanAsync(With(service))).Problems.Where(problem => problem.Code == "scheduler-change");
    }

    [Fact]
    public async Task A_new_VIP_starts_alone_anywhere_and_an_inserted_route_restarts_the_group()
    {
        await portal.CreateAsync(_topology);
        await using var lb1 = await PlayedAgent.StartAsync(portal, _topology, "lb1", "lb1");
        await using var lb2 = await PlayedAgent.StartAsync(portal, _topology, "lb2", "lb1");
        await portal.UntilAsync(_topology.Name, s => s.Nodes.Count(n => n.Report is not null) == 2);
        var (group, second) = (_topology.Groups[0], new IpResource { Name = "second", Address = "192.0.2.101" });

        Assert.Equal(["ip address add 192.0.2.101/32"], await StepsAsync([.. group.Resources, second]));
        Assert.Equal(["ip address add 192.0.2.101/32"], await StepsAsync([second, .. group.Resources]));
        Assert.DoesNotContain((await WithAsync([.. group.Resources, second])).Notes, SaysRestart);
        Assert.DoesNotContain((await WithAsync([second, .. group.Resources])).Notes, SaysRestart);
        var route = new RouteResource { Name = "route", Destination = "198.51.100.0/24", Via = "192.0.2.254" };
        Assert.Contains((await WithAsync([route, .. group.Resources])).Notes, SaysRestart);

        static bool SaysRestart(string note) => note.Contains("restarts the whole group vip", StringComparison.Ordinal);

        Task<TopologyPlan> WithAsync(Resource[] resources) => PlanAsync(_topology with { Groups = [group with { Resources = resources }] });

        async Task<IEnumerable<string>> StepsAsync(Resource[] resources) =>
            (await WithAsync(resources)).Nodes.SelectMany(n => n.Steps).Select(s => s.Command);
    }

    [Fact]
    public async Task A_shell_reads_each_command_as_the_words_that_the_agent_uses()
    {
        const string Odd = "a b;'c' \"$(d)\" *\\";
        await portal.CreateAsync(_topology);
        await using var lb1 = await PlayedAgent.StartAsync(portal, _topology, "lb1", "lb1");
        await portal.UntilAsync(_topology.Name, s => s.Nodes[0].Report is not null);
        var parameters = new Dictionary<string, string>(StringComparer.Ordinal) { ["p"] = Odd };
        Resource[] added =
        [
            new FilesystemResource { Name = "disk", Device = Odd, Directory = "/" + Odd, FsType = "xfs", Options = Odd },
            new LsbResource { Name = "script", Script = "/etc/init.d/x", Arguments = [Odd] },
            new CommandResource { Name = "job", Start = ["/bin/x", Odd, ""], Stop = ["/bin/true"] },
            new OcfResource { Name = "agent", Type = "a;b", Parameters = parameters },
        ];
        var group = _topology.Groups[0];
        var plan = await PlanAsync(_topology with { Groups = [group with { Resources = [.. group.Resources, .. added] }] });
        var script = string.Join('\n', plan.Nodes.SelectMany(n => n.Steps).Select(step => $"printf '%s|' {step.Command}; echo"));
        Assert.Equal(
            [
                $"mount|-t|xfs|-o|{Odd}|{Odd}|/{Odd}|", $"/etc/init.d/x|{Odd}|start|", $"/bin/x|{Odd}||",
                $"env|OCF_ROOT=/usr/lib/ocf|OCF_RESOURCE_INSTANCE=agent|OCF_RESKEY_p={Odd}|/usr/lib/ocf/resource.d/heartbeat/a;b|start|",
            ],
            (await Child.RunAsync(0, "sh", "-c", script)).Split('\n'));
    }

    [Fact]
    public async Task A_guest_that_has_to_leave_its_node_is_migrated_if_it_may_be()
    {
        var guest = new VmResource { Name = "guest", Config = "guest" };
        var topology = _topology with { Groups = [_topology.Groups[0] with { Resources = [guest] }], VirtualServices = [] };
        await portal.CreateAsync(topology);
        await using var lb1 = await PlayedAgent.StartAsync(portal, topology, "lb1", "lb1");
        await using var lb2 = await PlayedAgent.StartAsync(portal, topology, "lb2", "lb1");
        await portal.UntilAsync(topology.Name, s => s.Nodes.Count(n => n.Report is not null) == 2);

        Assert.Equal(["start guest", "stop guest"], await StepsAsync(guest));
        Assert.Equal(["migrate guest", "resume guest"], await StepsAsync(guest with { AllowMigrate = true }));

        async Task<IEnumerable<string>> StepsAsync(VmResource machine)
        {
            var group = topology.Groups[0] with { Resources = [machine], Preferences = [new("lb2", 1)], PreferredOnly = true };
            var plan = await PlanAsync(topology with { Groups = [group] });
            return plan.Nodes.SelectMany(n => n.Steps).Select(s => s.Netlink).Order(StringComparer.Ordinal);
        }
    }

    [Fact]
    public async Task Warns_of_removing_an_unresponsive_node_that_ran_a_service()
    {
        var group = _topology.Groups[0] with { Preferences = [], PreferredOnly = false };
        var service = new SystemdResource { Name = "app", Unit = "app" };
        var topology = _topology with { Groups = [group with { Resources = [.. group.Resources, service] }] };
        var without = topology with { Nodes = [.. topology.Nodes.Where(n => n.Name != "lb1")] };
        await portal.CreateAsync(topology);
        await using var lb2 = await PlayedAgent.StartAsync(portal, topology, "lb2", "lb1");
        await using (await PlayedAgent.StartAsync(portal, topology, "lb1", "lb1"))
        {
            await portal.UntilAsync(topology.Name, s => s.Nodes.Count(n => n.Report is not null) == 2);
        }

        await portal.UntilAsync(topology.Name, s => s.Nodes.Count(n => n.Connected) == 1);
        var plan = await PlanAsync(without);
        Assert.Contains(plan.Problems, p => p is { Code: "removed-node-may-run", Severity: "warning" });
        Assert.Empty(plan.Moves);
    }

    [Theory]
    [InlineData(QuorumPolicy.TwoNode, true)]
    [InlineData(QuorumPolicy.Majority, false)]
    public async Task Warns_of_replacing_an_absent_node_whose_own_vote_is_a_quorum(QuorumPolicy policy, bool warns)
    {
        var pair = _topology with
        {
            Quorum = new Quorum { Policy = policy, AcceptSplitRisk = warns },
            Nodes = [.. _topology.Nodes.Take(2)],
            Groups = [_topology.Groups[0] with { Preferences = [], PreferredOnly = false }],
        };
        await portal.CreateAsync(pair);

        var plan = await PlanAsync(pair with { Nodes = [pair.Nodes[0] with { Name = "lb4" }, pair.Nodes[1]] });
        Assert.Equal(warns, plan.Problems.Any(p => p is { Code: "removed-node-may-return", Severity: "warning" }));
    }

    [Fact]
    public async Task Puts_how_late_heartbeats_were_beside_the_timing()
    {
        await portal.CreateAsync(_topology);
        await using var agent = await TestAgent.ConnectAsync(portal, _topology.Name, "lb1");
        await agent.EventsAsync(TestAgent.Event(1, EventKind.HeartbeatLate, 0, ("peer", "lb2"), ("intervalMs", "1450.0")));
        var plan = await PlanAsync(_topology with { Timing = new Timing { KeepaliveMs = 200, WarntimeMs = 400, DeadtimeMs = 800 } });
        Assert.Equal(("lb1", "lb2", 1450.0), (plan.Timing!.Lateness[0].Node, plan.Timing.Lateness[0].Peer, plan.Timing.Lateness[0].LongestMs));
        Assert.Contains(plan.Problems, p => p is { Code: "deadtime-below-lateness", Severity: "warning" });
    }

    [Fact]
    public async Task Checks_new_resources_and_fence_devices_against_the_agents_on_the_nodes()
    {
        await portal.CreateAsync(_topology);
        await using var lb1 = await PlayedAgent.StartAsync(portal, _topology, "lb1", "lb1");
        await using var lb2 = await PlayedAgent.StartAsync(portal, _topology, "lb2", "lb1");
        await portal.UntilAsync(_topology.Name, s => s.Nodes.Count(n => n is { Report: not null, Connected: true }) == 2);
        var metadata = new AgentMetadata("", [new("datadir", "string", "", []) { Required = true }], [new("stop", 120_000)]);
        lb1.Describes = agent => agent == "ocf:site:db" ? new(Installed: true, metadata) : null;
        lb2.Describes = agent => agent == "ocf:site:db" ? new(Installed: false, Metadata: null) : null;
        var store = new OcfResource { Name = "store", Provider = "site", Type = "db", StopTimeoutMs = 30_000 };
        var plan = await PlanAsync(_topology with
        {
            Groups = [new Group { Name = "db", Resources = [store] }, .. _topology.Groups],
            FenceDevices = [new FenceDevice { Name = "pdu", Agent = "fence_apc", Nodes = ["lb1", "lb2"] }],
        });
        Assert.Equal(
            [
                "ocf:site:db is not installed on lb2.", "ocf:site:db requires the parameter datadir.",
                "ocf:site:db recommends 120000 ms for stop, and store allows 30000 ms.",
            ],
            plan.Problems.Where(p => p.Pointer.StartsWith("/groups/0/resources/0/", StringComparison.Ordinal)).Select(p => p.Message));
        Assert.Contains(plan.Notes, note => note.EndsWith("the metadata of fence_apc.", StringComparison.Ordinal));
    }

    private async Task<TopologyPlan> PlanAsync(ClusterTopology changed)
    {
        using var admin = portal.Admin();
        using var answer = await admin.PutAsync($"/api/v1/clusters/{_topology.Name}/topology?dryRun=true", PortalFixture.Json(changed));
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return (await answer.Content.ReadFromJsonAsync<TopologyPlan>())!;
    }
}
