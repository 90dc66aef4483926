using Bunit;
using ClusterPortal.Client.Components;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Tests;

/// <summary>A cluster with 1,000 virtual services of 10 real servers each.</summary>
public sealed class LongListTests : Circuit
{
    /// <summary>With the files every page has, it stays below 150 kB.</summary>
    private const int MostBytes = 80_000;

    private static readonly ClusterStatus Large = SamplesLarge.Status("large");
    private static readonly string Document = CanonicalJson.WriteIndented(Large.Topology);

    public LongListTests()
    {
        Portal.Status = Large;
        Portal.Document = new TopologyDocument(Document, Large.Cluster.ETag, Large.Cluster.Revision);
    }

    public static TheoryData<Type> Pages =>
        [.. typeof(Map).Assembly.GetTypes().Where(t => t.IsSubclassOf(typeof(ClusterPage)) && !t.IsAbstract)];

    [Theory]
    [MemberData(nameof(Pages))]
    public void No_page_carries_the_whole_list(Type page)
    {
        SetRendererInfo(new RendererInfo("Static", isInteractive: false));
        Assert.InRange(Open(page).Markup.Length, 500, MostBytes);
    }

    [Theory]
    [MemberData(nameof(Pages))]
    public void No_page_draws_the_whole_list(Type page) => Assert.InRange(Open(page).FindAll("tr, label, button").Count, 0, 500);

    [Fact]
    public void The_list_says_which_of_how_many_rows_are_drawn()
    {
        var page = Render<ServicesPage>(p => p.Add(s => s.Cluster, "large"));
        Assert.Equal("1001", page.Find("#services table").GetAttribute("aria-rowcount"));
        Assert.Equal(["2", "3"], page.FindAll("#services tbody tr[aria-rowindex]").Take(2).Select(r => r.GetAttribute("aria-rowindex")));
    }

    [Fact]
    public void Who_needs_a_look_comes_first()
    {
        var page = Render<ServicesPage>(p => p.Add(s => s.Cluster, "large"));
        Assert.Equal(["shop-666", "shop-042", "shop-000"], First(page, 3));
        Assert.Contains("9 of 10 up", page.FindAll("#services tbody tr[aria-rowindex]")[1].TextContent);
        page.Find("#services button[aria-pressed]").Click();
        Assert.Equal(["shop-666", "shop-042"], First(page, 3));
    }

    [Theory]
    [InlineData("SHOP-99", 10)]
    [InlineData("10.3.249.", 1)]
    [InlineData("nobody", 0)]
    public void A_service_is_found_among_all_by_its_name_or_a_real_server(string wanted, int found)
    {
        var page = Render<ServicesPage>(p => p.Add(s => s.Cluster, "large"));
        page.Find("#services input[type=search]").Input(wanted);
        Assert.Equal(found, page.FindAll("#services tbody tr[aria-rowindex]").Count);
    }

    [Fact]
    public void All_rows_are_sorted_not_only_those_in_view()
    {
        var page = Render<ServicesPage>(p => p.Add(s => s.Cluster, "large"));
        page.FindAll("thead button").Single(b => b.TextContent == "Active").Click();
        Assert.Equal("descending", page.FindAll("th[aria-sort]").Single().GetAttribute("aria-sort"));
        Assert.Equal("shop-066", First(page, 1).Single()); // port 1066: the first with 96 connections for each place
    }

    [Fact]
    public void A_part_of_a_long_topology_is_found_by_name()
    {
        var page = Render<TopologyPage>(p => p.Add(t => t.Cluster, "large"));
        page.Find("input[type=search]").Input("shop-777");
        page.Find("[data-task=edit-excerpt]").Click();
        Assert.Contains("name: shop-777", page.Find("dialog textarea").GetAttribute("value"));
    }

    [Fact]
    public void Any_real_server_can_be_supposed_to_be_lost()
    {
        var page = Render<WhatIf>(p => p.Add(w => w.Cluster, "large"));
        page.Find("fieldset input[type=search]").Input("shop-999/10.3.249.10");
        page.Find(".servers input").Change(true);
        Assert.Equal(["what if large"], Portal.Calls);
        page.Find("fieldset input[type=search]").Input("");
        Assert.Contains("shop-999/10.3.249.10:1999", page.FindAll("fieldset")[1].QuerySelector("label")!.TextContent);
    }

    private static IEnumerable<string> First(IRenderedComponent<ServicesPage> page, int rows) =>
        page.FindAll("#services tbody tr[aria-rowindex] a").Take(rows).Select(a => a.TextContent);

    private IRenderedComponent<DynamicComponent> Open(Type page)
    {
        var parameters = new Dictionary<string, object> { ["Cluster"] = "large" };
        foreach (var (name, value) in new (string, object)[] { ("Node", "lvs-master"), ("Service", "shop-042"), ("Number", 12L) })
        {
            if (page.GetProperty(name) is { } property && property.IsDefined(typeof(ParameterAttribute), inherit: true))
                parameters[name] = value;
        }

        return Render<DynamicComponent>(p => p.Add(d => d.Type, page).Add(d => d.Parameters, parameters));
    }
}
