using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Topologies;

public sealed class RoutedVipTests
{
    private static readonly string Text = File.ReadAllText(Path.Combine(ManualPage.Root, "examples/routed-vip.yaml"));
    private static readonly ClusterTopology Example = CanonicalJson.Read(Yaml.ToJson(Text));
    private static readonly ClusterTopology Empty = Example with { Routing = null, Groups = [] };
    private static readonly string[] Vips = ["192.0.2.100", "2001:db8:100::1"];

    [Theory]
    [InlineData("routing: { daemon: bird }", "", "/groups/0/resources/0/routed")]
    [InlineData("routed: true", "routed: true, interface: eth0", "/groups/0/resources/0/interface")]
    [InlineData("routed: true", "routed: true, prefixLength: 32", "/groups/0/resources/1/prefixLength")]
    [InlineData("daemon: bird", "daemon: bird, peerings: [\"a'; down\"]", "/routing/peerings/0")]
    [InlineData("daemon: bird", "daemon: bird, socket: bird.ctl", "/routing/socket")]
    [InlineData("daemon: bird", "daemon: other, socket: /run/bird.ctl", "/routing/socket")]
    [InlineData("daemon: bird", "daemon: other, peerings: [tor]", "/routing/peerings")]
    public void A_wrong_field_is_named(string from, string to, string pointer)
    {
        var topology = CanonicalJson.Read(Yaml.ToJson(Text.Replace(from, to, StringComparison.Ordinal)));
        Assert.Equal(pointer, TopologyRules.Check(topology).First(problem => problem.Severity == "error").Pointer);
    }

    [Fact]
    public void Routing_is_absent_unless_set() =>
        Assert.DoesNotContain("routing", CanonicalJson.Write(Empty), StringComparison.Ordinal);

    [Fact]
    public void The_nodes_check_new_VIPs_and_changed_peerings()
    {
        Assert.Equal(Vips, new DraftNeeds(Empty, Example).Of("node2")?.Routes?.Vips);
        Assert.Null(new DraftNeeds(Example, Example).Of("node2"));
        Assert.NotNull(new DraftNeeds(Example, Example with { Routing = Example.Routing! with { Peerings = ["tor"] } }).Of("node2"));
    }

    [Fact]
    public void A_VIP_without_a_route_is_an_outage_below_its_cause()
    {
        Assert.Equal("good", ClusterView.Of(Served()).Verdict.Grade);
        var view = ClusterView.Of(Served().With("node1", report => report with
        {
            Routing = new(true, [new("tor", "10.0.1.1", "Active")], [], Vips),
            Conditions = [new() { Group = "vip", Name = "vip", Kind = "routing", State = ConditionState.Failing, RulesOut = true }],
        }));
        Assert.Equal(["peering-down", "routing-down", "not-announced"], view.Problems.Select(problem => problem.Code));
        Assert.Equal(("bad", "not-announced"), (view.Verdict.Grade, view.Verdict.Data["reason"]));
    }

    [Fact]
    public void A_peering_is_unknown_only_if_no_node_has_it()
    {
        var status = Served(unknown: "typo") with { Topology = Example with { Routing = Example.Routing! with { Peerings = ["typo"] } } };
        Assert.Equal("peering-unknown", Assert.Single(ClusterView.Of(status).Problems).Code);
        Assert.Empty(ClusterView.Of(status.With("node2", report => report with { Routing = Peered("10.0.2.1") })).Problems);
    }

    [Fact]
    public void Readiness_names_the_only_router()
    {
        Assert.Contains(ReadinessCheck.Of(Served(), Example).Risks, risk => risk is { Reason: "single-router", Name: "10.0.1.1" });
        Assert.Empty(SingleRouters.Of(Served().With("node2", report => report with { Routing = Peered("10.0.2.1") }), Example));
    }

    [Fact]
    public void Readiness_names_a_successor_that_would_not_announce()
    {
        static NodeReport Unable(NodeReport report) => report with
        {
            Conditions = [new() { Group = "vip", Name = ConditionReport.StandbyTest, Kind = "delivery", RulesOut = true }],
        };
        var one = Served().With("node2", Unable);
        Assert.DoesNotContain(ReadinessCheck.Of(one, Example).Risks, risk => risk.Reason == "delivery-failed");
        Assert.Contains(ReadinessCheck.Of(one.With("node3", Unable), Example).Risks,
            risk => risk is { Reason: "delivery-failed", Name: "node1" });
    }

    [Fact]
    public void A_move_ends_when_every_VIP_is_announced()
    {
        var move = new Relocation(ClusterView.Of(Served()), ["vip"]) { Destination = ("vip", "node1") };
        static ClusterStatus Announcing(params string[] vips) =>
            Served().With("node1", report => report with { Routing = report.Routing! with { Announced = vips } });
        Assert.Equal($"node1 does not announce {Vips[1]} yet", $"{move.WaitsFor(Announcing(Vips[0]))}");
        Assert.Null(move.WaitsFor(Announcing([.. Vips])));
    }

    [Fact]
    public void The_mark_of_an_earlier_failure_does_not_fail_a_move()
    {
        var move = new Relocation(ClusterView.Of(Served()), ["vip"]) { Destination = ("vip", "node1") };
        var last = new CandidateReport("node1", "chosen", 0, "move") { Weight = -Agent.Core.Model.Eligibility.MostWeight };
        ClusterStatus Marked(params string[] unannounced) => Served().With("node1", report => report with
        {
            Routing = report.Routing! with { Announced = [], Unannounced = unannounced },
            Conditions = [new() { Group = "vip", Name = "delivery", Kind = "delivery", RulesOut = true, Detail = "refused" }],
            Placement = [new() { Group = "vip", Target = "node1", Candidates = [last] }],
        });
        Assert.Null(move.Failure(Marked()));
        Assert.Equal("Traffic for vip cannot reach node1: refused", $"{move.Failure(Marked(Vips[0]))}");
    }

    private static RoutingReport Peered(string router, params string[] unknown) =>
        new(true, [new("tor", router, "Established") { CarriesIpv4 = true, CarriesIpv6 = true }], unknown, []);

    private static ClusterStatus Served(params string[] unknown) => Example.Nodes.Aggregate(Pictures.Healthy(Example, "node1"),
        (status, node) => status.With(node.Name, report => report with
        {
            AgentVersion = "test",
            MaxGroups = 255,
            Routing = Peered("10.0.1.1", unknown),
            Addresses = [.. Vips.Select(vip => new AddressReport { Address = vip, Set = node.Name == "node1", GateOpen = true })],
        }));
}
