using Bunit;
using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Editing;

/// <summary>What all dialogs that change the topology have in common.</summary>
public sealed class ChangeDialogTests : DialogCircuit
{
    private static readonly TopologyPart Server = TopologyPart.Server("http", "192.168.2.252:80");

    private static readonly TopologyPlan Stopping = new([], [])
    {
        Impacts = [new(ImpactKind.Vip, "192.168.2.254", ImpactEffect.Stop, "It stops.")],
        Consent = "stop",
    };

    [Theory]
    [InlineData("name", "two words")]
    [InlineData("address", "192.0.2")]
    [InlineData("weight", "heavy")]
    [InlineData("weight", "99999999999")]
    [InlineData("upperThreshold", "-1")]
    public void A_wrong_answer_is_marked_at_its_field_and_stays_there(string name, string typed)
    {
        Edit(Server);
        Answer(name, typed);
        Assert.Equal([name], Invalid);
        Assert.Equal(typed, Field(name).GetAttribute("value"));
        Assert.DoesNotMatch(@"^$|Line \d|/\d+/", Page.Find(".field-error").TextContent);
        Assert.Equal(name == "upperThreshold", Page.Find("details.settings").HasAttribute("open"));
        Assert.StartsWith("Correct", Obstacle, StringComparison.Ordinal);
        Assert.Empty(Portal.Calls);
    }

    [Fact]
    public void An_error_of_the_portal_elsewhere_names_its_place()
    {
        Portal.PlanToGive = new TopologyPlan([new("/nodes/0/priority", "out-of-range", "Too high.")], []);
        Edit(Server);
        Answer("weight", "2");
        Assert.Equal("node lvs-master › priority", Page.Find("dialog .problems b").TextContent);
        Assert.True(Button.HasAttribute("disabled"));
    }

    [Fact]
    public void A_half_typed_address_is_not_planned_and_ends_the_earlier_plan()
    {
        Edit(Server);
        Answer("weight", "2");
        Field("address").Input("192.168.2.2");
        Assert.Single(Portal.Calls);
        Assert.Empty(Page.FindAll("#plan, button.apply"));
        Field("address").Input("192.168.2.21");
        Page.Find("button.preview").Click();
        Assert.Equal("192.168.2.21", Apply().VirtualServices[0].RealServers[0].Address);
    }

    [Fact]
    public void What_was_typed_before_Escape_is_not_planned()
    {
        Edit(Server);
        Field("address").Input("192.168.2.2");
        Page.Find("dialog.task").TriggerEvent("oncancel", EventArgs.Empty);
        Answer("address", "192.168.2.2");
        Assert.Empty(Portal.Calls);
    }

    [Fact]
    public void Each_plan_that_stops_service_needs_its_own_consent()
    {
        Portal.PlanToGive = Stopping;
        Portal.Needs = "stop";
        Edit(Server);
        Answer("weight", "2");
        Page.Find(".consent input").Change(value: true);
        Answer("weight", "0");
        Assert.StartsWith("Tick the box", Obstacle, StringComparison.Ordinal);
        Button.Click();
        Assert.Equal(["plan web-pair", "plan web-pair"], Portal.Calls);
        Page.Find(".consent input").Change(value: true);
        Assert.Equal(0, Apply().VirtualServices[0].RealServers[0].Weight);
    }

    [Fact]
    public void A_plan_that_has_become_worse_is_shown_instead_of_applied()
    {
        Portal.PlanToGive = Stopping with { Impacts = [], Consent = TopologyPlan.NoImpact };
        Edit(Server);
        Answer("weight", "0");
        Portal.PlanToGive = Stopping;
        Portal.Needs = "stop";
        Button.Click();
        Assert.Contains("It stops.", Page.Find(".impacts.bad").TextContent, StringComparison.Ordinal);
        Assert.True(Button.HasAttribute("disabled"));
    }

    [Fact]
    public void A_revision_saved_after_the_plan_is_kept_and_so_is_the_typed_reason()
    {
        Edit(Server);
        Answer("weight", "2");
        Page.Find(".reason input").Input("more CPUs");
        Store(Start with { Description = "theirs" });
        Portal.Refusal = new PortalError("precondition-failed", "");
        Button.Click();
        Assert.NotEmpty(Page.FindAll("dialog [role=alert]"));
        Portal.Refusal = null;
        Page.Find("button.preview").Click();
        Assert.Equal("theirs", Apply().Description);
        Assert.Contains(" more CPUs {", Portal.Calls[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_part_that_was_removed_meanwhile_is_not_brought_back()
    {
        Edit(Server);
        Store(Start with { VirtualServices = [] });
        Answer("weight", "2");
        Assert.NotEmpty(Page.FindAll("dialog [role=alert]"));
        Assert.Empty(Portal.Calls);
    }

    [Fact]
    public void An_operator_is_offered_no_change()
    {
        Portal.User = new PortalUser("li", Roles.Operator);
        Assert.Empty(Draw<AddService>().FindAll("button"));
        Assert.Empty(Draw<PartButtons>(p => p.Add(b => b.Part, Server)).FindAll("button"));
    }

    [Theory]
    [InlineData("edit-excerpt", "quiescent: true")]
    [InlineData("edit-rest", "safety: fast")]
    public void A_piece_of_a_long_topology_is_edited_as_YAML(string piece, string line)
    {
        Draw<ExcerptList>(p => p.Add(list => list.Topology, Start)).Find($"[data-task={piece}]").Click();
        var text = Field("yaml").GetAttribute("value");
        Answer("yaml", "a: [");
        Assert.Equal(["yaml"], Invalid);
        Answer("yaml", $"{text}\n{line}");
        if (piece == "edit-rest")
            AssertApplies(Start with { Safety = Safety.Fast });
        else
            AssertApplies(Http with { Quiescent = true });
    }
}
