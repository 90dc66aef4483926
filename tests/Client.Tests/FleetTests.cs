using Bunit;
using ClusterPortal.Client.Layout;
using ClusterPortal.Client.Model.Fleet;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Client.Tests;

/// <summary>The list of all clusters, the search, and a display that nobody attends.</summary>
public sealed class FleetTests : Circuit
{
    [Fact]
    public void A_silent_cluster_leads_the_list_which_can_be_filtered_and_sorted()
    {
        var down = Samples.Healthy("down").WithAll(report => report with { Groups = [], Addresses = [] });
        var silent = Samples.Healthy("silent");
        Portal.Status = Samples.Healthy("shop10").Calm();
        Portal.Others.AddRange(((string[])["shop2", "mail", "dns"]).Select(name => Samples.Healthy(name).Calm()));
        Portal.Others.AddRange([down, silent with { Nodes = [.. silent.Nodes.Select(node => Samples.Silent(node.Name))] }]);
        for (var i = 0; i < Portal.Others.Count; i++)
            Portal.Others[i] = Portal.Others[i] with { Cluster = Portal.Others[i].Cluster with { Id = Guid.NewGuid() } };
        var page = Render<Overview>();
        IEnumerable<string> Names() => page.FindAll("#clusters tbody tr").Select(row => row.QuerySelector("a")!.TextContent.Trim());

        Assert.Equal(["silent", "down"], Names().Take(2));
        page.Find("#clusters th button").Click();
        Assert.Equal(["dns", "down", "mail", "shop2", "shop10", "silent"], Names());
        page.Find("input[type=search]").Input("SHOP");
        Assert.Equal(["shop2", "shop10"], Names());
        page.Find("input[type=search]").Input("nothing");
        page.FindAll("button").Single(button => button.Closest(".empty") is not null).Click();
        Assert.Equal(6, Names().Count());
    }

    [Theory]
    [InlineData("WEB-P", "cluster web-pair")]
    [InlineData("backup", "node lvs-backup")]
    [InlineData("192.168.1.251", "node lvs-backup")]
    [InlineData(" 192.168.2.254 ", "vip 192.168.2.254")]
    [InlineData("192.168.2.254:80", "service http")]
    [InlineData("2.253", "server 192.168.2.253")]
    public void The_search_finds_each_kind_by_name_or_address(string typed, string first)
    {
        var hit = FleetSearch.Find([Samples.Topology()], typed)[0];

        Assert.Equal(first, $"{hit.Kind} {hit.Name}");
    }

    [Fact]
    public void The_search_says_when_there_is_nothing_or_more_and_opens_its_first_hit()
    {
        Portal.Others.Add(SamplesLarge.Status("shops", services: 40));
        var dialog = Render<SearchDialog>();

        dialog.Find("input").Input("<nowhere>");
        Assert.StartsWith("Nothing in your clusters", dialog.Find("p").TextContent, StringComparison.Ordinal);
        dialog.Find("input").Input(".");
        Assert.Equal(FleetSearch.MostHits, dialog.FindAll("li").Count);
        Assert.StartsWith("These are the first", dialog.Find("p").TextContent, StringComparison.Ordinal);
        dialog.Find("input").Input("lvs-backup");
        dialog.Find("form").Submit();
        Assert.EndsWith("/nodes/lvs-backup", Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);
    }

    [Fact]
    public void A_page_that_has_failed_is_drawn_again()
    {
        var isBroken = true;
        var layout = Render<MainLayout>(p => p.Add(l => l.Body, builder =>
            builder.AddContent(0, isBroken ? throw new InvalidOperationException("broken") : "mended")));
        Assert.NotNull(layout.Find("main [role=alert]"));

        isBroken = false;
        Clock.Advance(TimeSpan.FromMinutes(1));
        layout.WaitForAssertion(() => Assert.Equal("mended", layout.Find("main").TextContent.Trim()));
    }

    [Fact]
    public void The_menu_is_calm_once_the_cause_of_all_alerts_is_acknowledged()
    {
        var cause = new ClusterAlert("node-lost", "lb1", Samples.Now, new Dictionary<string, string> { ["severity"] = "warning" });
        var effect = new ClusterAlert("group-down", "vip", Samples.Now, new Dictionary<string, string> { ["follows"] = "node-lost:lb1" });
        string GradeWith(params ClusterAlert[] open) =>
            AlertUrgency.Of([Shared.Status.ClusterJudge.Summary(Portal.Status with { Alerts = new(open, []) }, Samples.Now)]);

        Assert.Equal("warn", GradeWith(cause));
        Assert.Equal("bad", GradeWith(cause, effect));
        Assert.Equal("plain", GradeWith(cause with { Acknowledgement = new("ada", Samples.Now, "") }, effect));
    }
}
