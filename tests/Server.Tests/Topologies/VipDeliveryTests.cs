using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Topologies;

/// <summary>What the portal knows of active-active groups, clouds and virtual MACs.</summary>
public sealed class VipDeliveryTests
{
    private const string Vip = "192.0.2.100";

    private static readonly ClusterTopology Farm = Examples.Read("active-active");

    [Theory]
    [InlineData("active-active", "routed: true, ", "", "clone-address")]
    [InlineData("active-active", "forwarding: ipip", "forwarding: masq", "active-active-nat")]
    [InlineData("active-active", "scheduler: mh", "scheduler: sh", "active-active-scheduler")]
    [InlineData("active-active", "port: 80", "port: 80\n    quiescent: true", "active-active-quiescent")]
    [InlineData("active-active", "port: 80", "port: 80\n    slowStartSeconds: 5", "active-active-state")]
    [InlineData("active-active", "10.0.21.11, forwarding", "10.0.1.11, forwarding", "active-active-local")]
    [InlineData("active-active", "kind: director", "kind: systemd, unit: nginx", "active-active-resource")]
    [InlineData("active-active", "    group: web\n", "", "active-active-group")]
    [InlineData("active-active", "    resources:", "    probePort: 1\n    resources:", "probe-without-vip")]
    [InlineData("cloud", "name: attached", "name: attached\n    probePort: 61000", "duplicate-probe-port")]
    [InlineData("cloud", "/usr/lib/clusterportal/", "", "not-absolute")]
    [InlineData("virtual-mac", "00:00:5e", "01:00:5e", "mac-form")]
    [InlineData("virtual-mac", "01:33", "01", "mac-form")]
    [InlineData("virtual-mac", "vrrp.51", "eth0", "virtual-mac-interface")]
    [InlineData("virtual-mac", "10.88.0.50", "'2001:db8::1'", "virtual-mac-ipv6")]
    public void A_combination_that_would_break_clients_is_named(string example, string from, string to, string code)
    {
        Assert.DoesNotContain(TopologyRules.Check(Examples.Read(example)), problem => problem.Code == code);
        var topology = CanonicalJson.Read(Yaml.ToJson(Examples.Text(example).Replace(from, to, StringComparison.Ordinal)));
        Assert.Contains(TopologyRules.Check(topology), problem => problem.Code == code);
    }

    [Theory]
    [InlineData("cloud", DraftNeedKind.Port)]
    [InlineData("virtual-mac", DraftNeedKind.NewInterface)]
    public void New_fields_are_checked_on_the_nodes(string example, DraftNeedKind need)
    {
        var after = Examples.Read(example);
        var before = after with { Groups = [] };
        Assert.Contains(new DraftNeeds(before, after).Of("node2")!.Needs, found => found.Kind == need);
    }

    [Theory]
    [InlineData("rtb-0abc], monitorIntervalMs: 0", "attach-unchecked")]
    [InlineData("'rtb-1,rtb-2,rtb-3,rtb-4'], monitorIntervalMs: 1000", "attach-budget")]
    public void Too_few_or_too_many_checks_are_only_a_warning(string ending, string code)
    {
        var topology = CanonicalJson.Read(Yaml.ToJson(Examples.Text("cloud").Replace("rtb-0abc]", ending, StringComparison.Ordinal)));
        var added = TopologyRules.Check(topology).ExceptBy(TopologyRules.Check(Examples.Read("cloud")).Select(p => p.Code), p => p.Code);
        Assert.Equal([(code, "warning")], added.Select(problem => (problem.Code, problem.Severity)));
    }

    [Fact]
    public void The_plan_of_a_new_virtual_MAC_names_the_firewall()
    {
        var topology = Examples.Read("virtual-mac");
        Assert.Contains("vrrp.51, where firewall", Assert.Single(VirtualMacNotes.Of(topology with { Groups = [] }, topology)));
        Assert.Empty(VirtualMacNotes.Of(topology, topology));
    }

    [Fact]
    public void One_director_without_a_route_or_a_server_is_a_warning()
    {
        Assert.Empty(ClusterView.Of(Served()).Problems);
        Assert.Empty(ClusterView.Of(Served().With("lb2", report => report with { Table = new() })).Problems);
        var unrouted = ClusterView.Of(Served().With("lb2", report => report with { Routing = new(true, [], [], [Vip]) }));
        Assert.Equal("2 of 3 directors announce web. Missing: lb2.", Assert.Single(unrouted.Problems).Message);
        var differing = ClusterView.Of(Served().With("lb2", report => report with { Table = Table("10.0.21.11:80") }));
        Assert.Equal(("warn", ProblemCode.TablesDiffer), (differing.Verdict.Grade, Assert.Single(differing.Problems).Code));
    }

    [Fact]
    public void A_service_is_dead_only_if_no_director_has_a_server()
    {
        Assert.DoesNotContain(Emptied("lb1", "lb2"), problem => problem.Code == ProblemCode.ServiceDead);
        Assert.Contains(Emptied("lb1", "lb2", "lb3"), problem => problem.Code == ProblemCode.ServiceDead);

        static IEnumerable<ClusterProblem> Emptied(params string[] nodes) =>
            ClusterView.Of(nodes.Aggregate(Served(), (all, node) => all.With(node, report => report with { Table = Table() }))).Problems;
    }

    [Fact]
    public void Unheard_sync_is_a_problem_unless_the_sender_is_too_old_to_greet()
    {
        var text = Examples.Text("active-active").Replace("ipvs,", "ipvs, syncDaemon: { interface: eth0 },", StringComparison.Ordinal);
        var status = (Served() with { Topology = CanonicalJson.Read(Yaml.ToJson(text)) })
            .With("lb1", report => report with { Table = report.Table with { SyncUnheard = ["lb2", "lb3"] } });
        Assert.Empty(ClusterView.Of(status).Problems);
        var view = ClusterView.Of(status.With("lb2", report => report with { Table = report.Table with { SyncUnheard = [] } }));
        Assert.StartsWith("lb1 hears no connection sync from lb2, so", Assert.Single(view.Problems).Message, StringComparison.Ordinal);
        Assert.Equal("warn", view.Verdict.Grade);
    }

    [Fact]
    public void A_lost_quorum_is_no_outage_but_the_last_director_is_a_risk()
    {
        var alone = Farm.Nodes.Aggregate(Served(), (status, node) => status.With(node.Name, report =>
            report with { Membership = report.Membership with { Quorate = false, Votes = 1, Partition = [node.Name] }, Placement = [] }));
        Assert.Equal("active-active", ClusterView.Of(alone).Verdict.Data["reason"]);
        Assert.DoesNotContain(ClusterView.Of(alone).Problems, problem => problem.Code == ProblemCode.GroupDown);
        Assert.Equal(FailoverReadiness.Survives, ReadinessCheck.Of(Served(), Farm).Word);
        Assert.Contains(ReadinessCheck.Of(Served(), Standby("lb2", "lb3")).Risks, r => r is { Reason: "last-director", Name: "lb1" });
    }

    [Fact]
    public void The_plan_announces_downtime_only_when_the_last_director_withdraws()
    {
        Assert.Empty(Impacts(Standby("lb1")));
        Assert.Equal(["These directors withdraw web: lb1."], AnycastNotes.Of(Farm, Standby("lb1")));
        Assert.Contains(Impacts(Standby("lb1", "lb2", "lb3")), impact => impact is { Kind: ImpactKind.Vip, Effect: ImpactEffect.Stop });
        var fewer = Farm.VirtualServices[0] with { RealServers = [Farm.VirtualServices[0].RealServers[0]] };
        Assert.Contains("has no connection sync", Assert.Single(AnycastNotes.Of(Farm, Farm with { VirtualServices = [fewer] })));
    }

    private static IReadOnlyList<Impact> Impacts(ClusterTopology draft) =>
        new Forecast(Served(), new TopologyDelta(Farm, draft), null, DraftReview.None).Predict().Item2.Impacts;

    private static ClusterTopology Standby(params string[] nodes) =>
        Farm with { Nodes = [.. Farm.Nodes.Select(node => node with { Standby = nodes.Contains(node.Name) })] };

    private static TableReport Table(params string[] servers)
    {
        var rows = servers.Select(server => new DestinationReport { Remote = server, Forward = "Tunnel", Weight = 1 });
        var service = new ServiceReport { Name = "http", Protocol = "TCP", Local = Vip, Scheduler = "mh", Destinations = [.. rows] };
        return new() { Kind = TableKind.Kernel, Services = [service] };
    }

    private static ClusterStatus Served() => Farm.Nodes.Take(3).Aggregate(Pictures.Healthy(Farm, "lb1"),
        (status, node) => status.With(node.Name, report => report with
        {
            Groups = [new() { Group = "web", State = GroupState.Started }],
            Addresses = [new() { Address = Vip, Set = true, GateOpen = true, Anycast = true }],
            Table = Table("10.0.21.11:80", "10.0.22.11:80"),
        }));
}
