using Bunit;
using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Editing;

public sealed class ResourceDialogTests : DialogCircuit
{
    private static readonly AgentMetadata Database = new(
        "A database",
        [
            new("datadir", "string", "", []) { Required = true },
            new("old", "string", "", []) { Deprecated = true },
            new("mode", "select", "", ["sync", "async"]),
        ],
        [new("start", 120_000), new("monitor", 45_000)]);

    [Fact]
    public void A_resource_is_added_at_the_chosen_place_and_named_after_its_unit()
    {
        Add();
        Answer("unit", "varnish.service");
        Answer("before", "vip");
        Assert.Equal(new SystemdResource { Name = "varnish", Unit = "varnish.service" }, Apply().Groups[0].Resources[0]);
    }

    [Fact]
    public void Every_kind_of_resource_asks_for_all_that_it_requires()
    {
        Add();
        foreach (var (kind, schema) in FormSchema.Kinds(FormSchema.Entry("groups", "resources")))
        {
            Answer("kind", kind);
            AssertCalm();
            var required = FormSchema.Fields(schema, []).Where(field => field.Required && field.Name != "name");
            Assert.All(required, field => Assert.True(Field(field.Name).HasAttribute("aria-required")));
        }
    }

    [Fact]
    public void A_VIP_joins_a_group_and_is_typed_with_its_prefix_length()
    {
        Open<AddVip>();
        Answer("address", "192.168.2.100/23");
        Assert.Equal(new IpResource { Name = "vip-2", Address = "192.168.2.100", PrefixLength = 23 }, Apply().Groups[0].Resources[^1]);
    }

    [Fact]
    public void The_first_VIP_gets_a_group_and_lets_every_node_but_the_witness_hold_it()
    {
        Store(Start with
        {
            Quorum = new Quorum { Policy = QuorumPolicy.Witness, Witness = "web1" },
            Nodes = [.. Start.Nodes.Take(3).Select(node => node with { Roles = [NodeRole.Member] })],
            Groups = [],
            VirtualServices = [],
        });
        Open<AddVip>();
        Answer("address", "192.168.2.100");
        Assert.Equal([true, true, false], Apply().Nodes.Select(node => node.Roles.Contains(NodeRole.Director)));
    }

    [Fact]
    public void The_services_of_a_VIP_follow_its_new_address()
    {
        Edit(TopologyPart.Resource("lvs", "vip"));
        Answer("address", "192.168.2.100");
        Assert.Equal("192.168.2.100", Apply().VirtualServices[0].Address);
    }

    [Fact]
    public void A_chosen_agent_brings_its_parameters_and_its_longer_timeouts()
    {
        Portal.Agents["ocf:heartbeat:mysql"] = Database;
        Add();
        Answer("kind", "ocf");
        Answer("type", "mysql");
        Assert.Empty(Page.FindAll("[name='parameters/old']"));
        Answer("parameters/datadir", "/srv");
        Answer("parameters/mode", "sync");
        var added = Assert.IsType<OcfResource>(Apply().Groups[0].Resources[^1]);
        Assert.Equal(["/srv", "sync"], added.Parameters.Values);
        Assert.Equal((20_000, 45_000), (added.StartTimeoutMs, added.MonitorTimeoutMs));
    }

    [Fact]
    public void Without_metadata_the_parameters_are_typed_as_lines()
    {
        EditDatabase();
        Assert.Contains("is not installed on any connected node.", Page.Markup, StringComparison.Ordinal);
        Answer("parameters", Field("parameters").GetAttribute("value") + "\nopts=a=b");
        Assert.Equal(["a=b", TopologyDiff.Blot], Assert.IsType<OcfResource>(Apply().Groups[1].Resources[0]).Parameters.Values);
    }

    [Fact]
    public void Nodes_can_be_asked_again_and_stored_timeouts_change_only_on_request()
    {
        Portal.Agents["ocf:heartbeat:mysql"] = Database;
        Portal.Refusal = new PortalError("unreachable", "");
        EditDatabase();
        Portal.Refusal = null;
        Press("Ask again");
        Assert.Equal("password", Field("parameters/pin").GetAttribute("type"));
        Assert.Contains("The agent does not list this parameter.", Page.Markup, StringComparison.Ordinal);
        Press("Use the agent's recommended timeouts");
        Assert.Equal(45_000, Apply().Groups[1].Resources[0].MonitorTimeoutMs);
    }

    private void Press(string text) => Page.FindAll("dialog button").Single(button => button.TextContent == text).Click();

    private void Add() => Open<AddResource>(p => p.Add(b => b.Group, Start.Groups[0]));

    private void EditDatabase()
    {
        var parameters = new Dictionary<string, string>(StringComparer.Ordinal) { ["pin"] = TopologyDiff.Blot };
        OcfResource mysql = new() { Name = "mysql", Type = "mysql", Parameters = parameters, SecretParameters = ["pin"] };
        Store(Start with { Groups = [.. Start.Groups, new Group { Name = "db", Resources = [mysql] }] });
        Edit(TopologyPart.Resource("db", "mysql"));
    }
}
