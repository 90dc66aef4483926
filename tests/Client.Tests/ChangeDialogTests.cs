using Bunit;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Tests;

public sealed class ChangeDialogTests : Circuit
{
    private const string Primary = "dialog.wide button.primary";

    private ClusterTopology Applied =>
        Portal.Calls[^1] is var call && call.StartsWith("apply", StringComparison.Ordinal)
            ? CanonicalJson.Read(call[call.IndexOf('{', StringComparison.Ordinal)..])
            : throw new InvalidOperationException("Nothing was applied: " + call);

    [Fact]
    public void A_real_server_is_added_on_its_service_page_after_a_plan()
    {
        var page = ServerForm();
        page.Find(Primary).Click();
        Assert.Equal(["plan web-pair"], Portal.Calls);
        page.Find(Primary).Click();
        Assert.StartsWith("apply web-pair \"12\" Add real server 192.168.2.77 to http", Portal.Calls[^1], StringComparison.Ordinal);
        var before = Samples.Topology().VirtualServices.Single(s => s.Name == "http").RealServers;
        var after = Applied.VirtualServices.Single(s => s.Name == "http").RealServers;
        Assert.Equal(before.Count + 1, after.Count);
        Assert.Equal(before[^1].Forwarding, after.Single(s => s.Address == "192.168.2.77").Forwarding);
        Assert.Empty(page.FindAll(Primary));
    }

    [Fact]
    public void An_invalid_change_stays_in_the_form_with_its_error()
    {
        Portal.PlanToGive = new TopologyPlan([new("/virtualServices/0", "duplicate", "It is there already.")], []);
        var page = ServerForm();
        page.Find(Primary).Click();
        Assert.Contains("It is there already.", page.Find("dialog.wide [role=alert]").TextContent, StringComparison.Ordinal);
        Assert.Equal("192.168.2.77", Field(page, "address").GetAttribute("value"));
    }

    [Fact]
    public void A_revision_saved_meanwhile_is_kept()
    {
        var page = ServerForm();
        page.Find(Primary).Click();
        var theirs = Samples.Topology() with { Description = "theirs" };
        Portal.Document = new TopologyDocument(CanonicalJson.WriteIndented(theirs), "\"13\"", 13);
        Portal.Refusal = new PortalError("precondition-failed", "");
        page.Find(Primary).Click();
        Assert.NotEmpty(page.FindAll("dialog.wide [role=alert]"));
        Portal.Refusal = null;
        page.Find(Primary).Click();
        page.Find(Primary).Click();
        Assert.Equal("theirs", Applied.Description);
    }

    [Fact]
    public void A_resource_is_added_at_the_chosen_place_in_its_group()
    {
        var group = Samples.Topology().Groups[0];
        var page = Open(Render<Map>(p => p.Add(g => g.Cluster, "web-pair")), "Add a resource…");
        Field(page, "name").Change("cache");
        Field(page, "unit").Change("varnish");
        page.Find("select[name=before]").Change(group.Resources[0].Name);
        page.Find(Primary).Click();
        page.Find(Primary).Click();
        Assert.Equal(new SystemdResource { Name = "cache", Unit = "varnish" },
            Applied.Groups.Single(g => g.Name == group.Name).Resources[0]);
    }

    [Fact]
    public void Every_kind_of_resource_has_a_form_with_its_defaults() =>
        Assert.All(FormSchema.Kinds(FormSchema.Entry("groups", "resources")).Keys, kind =>
            Assert.Equal(20_000, (int?)Additions.BlankResource(new Group { Name = "g" }, kind, "r")["startTimeoutMs"]));

    [Fact]
    public void The_first_VIP_of_a_cluster_lets_every_node_but_the_witness_hold_it()
    {
        var group = new Group { Name = "g" };
        var topology = new ClusterTopology
        {
            Name = "c",
            Quorum = new Quorum { Policy = QuorumPolicy.Witness, Witness = "w" },
            Nodes = [new() { Name = "a" }, new() { Name = "b" }, new() { Name = "w" }],
            Groups = [group],
        };
        var changed = CanonicalJson.Read(Additions.WithResource(topology, "g", Additions.BlankResource(group, "ip", "vip"), "")!);
        Assert.Equal(["a", "b"], changed.Nodes.Where(n => n.Roles.Contains(NodeRole.Director)).Select(n => n.Name));
        Assert.Null(Additions.WithResource(topology, "gone", [], ""));
    }

    [Fact]
    public void A_third_node_turns_two_node_quorum_into_a_majority()
    {
        var pair = Samples.Topology() with { Quorum = new Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true } };
        Portal.Document = new TopologyDocument(CanonicalJson.WriteIndented(pair), "\"12\"", 12);
        var page = Open(Render<Map>(p => p.Add(n => n.Cluster, "web-pair")), "Add a node…");
        Field(page, "Host name").Input("third");
        page.Find(Primary).Click();
        page.Find(Primary).Click();
        Assert.Contains(Applied.Nodes, n => n.Name == "third");
        Assert.Equal(new Quorum(), Applied.Quorum);
    }

    [Fact]
    public void An_operator_is_offered_no_change()
    {
        Portal.User = new PortalUser("li", Roles.Operator);
        Assert.Empty(Render<Map>(p => p.Add(g => g.Cluster, "web-pair")).FindAll("dialog.wide"));
        Assert.Empty(Render<ServicePage>(p => p.Add(s => s.Cluster, "web-pair").Add(s => s.Service, "http")).FindAll("dialog.wide"));
    }

    private static IRenderedComponent<T> Open<T>(IRenderedComponent<T> page, string button) where T : IComponent
    {
        page.FindAll("button").First(b => b.TextContent == button).Click();
        return page;
    }

    private static AngleSharp.Dom.IElement Field<T>(IRenderedComponent<T> page, string label) where T : IComponent =>
        page.FindAll("dialog.wide label.field")
            .First(l => l.TextContent.StartsWith(label, StringComparison.Ordinal)).QuerySelector("input")!;

    private IRenderedComponent<ServicePage> ServerForm()
    {
        var page = Open(Render<ServicePage>(p => p.Add(s => s.Cluster, "web-pair").Add(s => s.Service, "http")), "Add a real server…");
        Field(page, "address").Change("192.168.2.77");
        return page;
    }
}
