using Bunit;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

public sealed class TrafficPageTests : Circuit
{
    [Fact]
    public void The_charts_follow_the_chosen_range()
    {
        var page = Service();
        Assert.StartsWith("New connections", page.Find("figcaption").TextContent, StringComparison.Ordinal);
        page.FindAll(".tabs button").Single(tab => tab.TextContent == "Bytes").Click();
        Assert.StartsWith("Bytes per second", page.Find("figcaption").TextContent, StringComparison.Ordinal);
        Assert.Contains("Failover to lvs-backup", page.Markup, StringComparison.Ordinal);
        page.FindAll("[aria-labelledby=traffic] button")[^1].Click();
        page.WaitForAssertion(() => Assert.Contains("mean of 168 minutes", page.Markup, StringComparison.Ordinal));
    }

    [Fact]
    public void An_operator_lists_connections_on_request_and_is_told_of_a_cut()
    {
        var page = Service();
        page.FindAll(".tabs button").Single(tab => tab.TextContent == "Connections").Click();
        Assert.Empty(page.FindAll("#connections table"));
        page.Find("#connections input").Input("198.51.100.7");
        page.Find("#connections select").Change("192.168.2.253:80");
        page.Find("#connections form").Submit();
        Assert.Equal(["198.51.100.7:40000", "TCP 192.168.2.254:80", "192.168.2.253:80", "ESTABLISHED", "899"],
            page.WaitForElements("#connections td").Select(cell => cell.TextContent));
        Assert.Contains("The list was cut at 100.", page.Markup, StringComparison.Ordinal);
    }

    [Fact]
    public void A_viewer_is_not_offered_the_connections()
    {
        Portal.User = new("li", Roles.Viewer);
        Assert.Equal(["Real servers", "As ipvsadm shows it"], Service().FindAll("#servers .tabs button").Select(tab => tab.TextContent));
    }

    [Fact]
    public void A_cluster_three_minutes_old_is_not_green_for_a_day()
    {
        Portal.History.Clear();
        Portal.Recorded = hours => TrafficSamples.History(Samples.Now, hours, realServer: null) with
        {
            RealServers = [new("192.168.2.253:80", [new(Samples.Now.AddMinutes(-3), Samples.Now)])],
        };
        var strips = Service().FindAll("svg.strip");
        var known = Assert.Single(strips, strip => strip.QuerySelector(".up") is not null);
        Assert.Equal("8", known.QuerySelector(".up")!.GetAttribute("width"));
        Assert.Contains("in the 3 minutes with data", known.GetAttribute("aria-label"), StringComparison.Ordinal);
        Assert.Contains(strips, strip => strip.GetAttribute("aria-label") == "No data for the last 24 hours.");
    }

    [Fact]
    public void A_gap_is_where_no_line_has_a_value_and_zero_is_a_value() => Assert.Equal(
        [[0, 2], [4, 5]], TrafficCharts.Gaps([new("a", 0, [null, null, 0, null, null]), new("b", 1, [null, null, null, 1, null])]));

    [Theory]
    [InlineData("en", "Would not survive the loss of: heartbeat path lan", "Add a second path")]
    [InlineData("zh-Hans", "无法承受以下故障：心跳路径 lan", "添加第二条路径")]
    public void A_risk_is_only_on_What_if_with_its_remedy(string culture, string headline, string remedy)
    {
        Use(culture);
        Portal.Status = Portal.Status with { Readiness = TrafficSamples.AtRisk };
        Assert.Empty(Render<Overview>().FindAll(".readiness"));
        var whatIf = Visit("what-if");
        Assert.Equal(headline, whatIf.Find(".readiness .pill.warn").TextContent);
        Assert.Contains(remedy, whatIf.Find("[aria-labelledby=readiness] .remedy").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void An_outdated_result_is_not_green()
    {
        Portal.Status = Portal.Status with { Readiness = new(FailoverReadiness.Survives, 5, 5, []) { Outdated = true } };
        var page = Visit("what-if");
        Assert.Contains("unknown", page.Find(".readiness .pill").ClassList, StringComparer.Ordinal);
    }

    private IRenderedComponent<ServicePage> Service() =>
        Render<ServicePage>(p => p.Add(s => s.Cluster, Portal.Status.Cluster.Name).Add(s => s.Service, "http"));
}
