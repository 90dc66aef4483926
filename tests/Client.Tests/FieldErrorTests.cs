using AngleSharp.Dom;
using Bunit;
using ClusterPortal.Client.Components;
using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Tests;

public sealed class FieldErrorTests : Circuit
{
    [Theory]
    [InlineData("name", "two words")]
    [InlineData("address", "192.0.2")]
    [InlineData("weight", "heavy")]
    [InlineData("lower", "-1")]
    public void A_dialog_marks_the_wrong_field_and_names_its_place_in_words(string label, string typed)
    {
        var page = Topology();
        var dialog = Render<AddRealServer>(p => p.AddCascadingValue<ClusterPage>(page.Instance)
            .Add(d => d.Service, Samples.Topology().VirtualServices[0]));
        dialog.Find("button").Click();
        Field(dialog, "address").Change("192.168.2.77");
        Field(dialog, label).Change(typed);
        Refuse(dialog);
        AssertOnlyInvalid(dialog, label);
        Assert.Equal(label == "lower", dialog.Find("details").HasAttribute("open"));
        Assert.Equal("node lvs-master › priority", dialog.Find(".problems b").TextContent);

        dialog.Find("button").Click();
        Assert.Empty(dialog.FindAll(".field-error"));
    }

    [Fact]
    public void A_VIP_may_be_typed_with_its_prefix_length()
    {
        var page = Topology();
        var dialog = Render<AddResource>(p => p.AddCascadingValue<ClusterPage>(page.Instance)
            .Add(d => d.Group, Samples.Topology().Groups[0]));
        dialog.Find("button").Click();
        dialog.Find("select[name=kind]").Change("ip");
        Field(dialog, "address").Change("192.0.2.100/23");
        Refuse(dialog);
        Assert.Equal("23", Field(dialog, "prefix length").GetAttribute("value"));
        AssertOnlyInvalid(dialog, "name");
    }

    [Fact]
    public void A_draft_shows_an_error_at_its_field_until_it_is_corrected()
    {
        var page = Topology();
        page.FindAll(".outline button").First(b => b.TextContent == "lvs-backup").Click();
        Field(page, "votes").Change("101");
        AssertOnlyInvalid(page, "votes");
        Assert.StartsWith("lvs-backup", page.Find(".outline .bad").ParentElement!.TextContent);
        Field(page, "votes").Change("2");
        Assert.Empty(page.FindAll("[aria-invalid], .outline [aria-current] .bad"));
    }

    [Fact]
    public void Access_warns_of_a_misspelt_cluster_and_marks_a_refused_password()
    {
        var page = Render<Access>();
        page.Find("input[name=clusters]").Change("web-pair, web-piar");
        Assert.StartsWith("No such cluster: web-piar.", page.Find("[role=status]").TextContent);
        Portal.Refusal = new PortalError("invalid", "", [new("/password", "bad-password", "Too short.")]);
        page.Find("[aria-labelledby=users] input").Input("kim");
        page.Find("[aria-labelledby=users] .fields button").Click();
        AssertOnlyInvalid(page, "Password");
    }

    private static IElement Field<T>(IRenderedComponent<T> form, string label) where T : IComponent =>
        form.FindAll("label.field").First(l => l.TextContent.StartsWith(label, StringComparison.Ordinal)).QuerySelector("input")!;

    private static void AssertOnlyInvalid<T>(IRenderedComponent<T> form, string label) where T : IComponent
    {
        var field = Assert.Single(form.FindAll("[aria-invalid]")).Closest("div.field")!;
        Assert.StartsWith(label, field.TextContent.TrimStart());
        Assert.DoesNotMatch(@"^$|Line \d|/\d+/", field.QuerySelector(".field-error")!.TextContent);
    }

    private IRenderedComponent<TopologyPage> Topology() => Render<TopologyPage>(p => p.Add(t => t.Cluster, "web-pair"));

    private void Refuse<T>(IRenderedComponent<T> dialog) where T : IComponent
    {
        Portal.PlanToGive = new TopologyPlan([new("/nodes/0/priority", "out-of-range", "Too high.")], []);
        dialog.Find("button.primary").Click();
    }
}
