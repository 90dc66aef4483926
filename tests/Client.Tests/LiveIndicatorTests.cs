using Bunit;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Tests;

public sealed class LiveIndicatorTests : Circuit
{
    [Theory]
    [InlineData("en", "snapshot of ")]
    [InlineData("zh-Hans", " 的快照")]
    public void A_prerendered_page_is_a_snapshot_with_a_time_and_no_age(string culture, string snapshot)
    {
        Use(culture);
        SetRendererInfo(new RendererInfo("Static", isInteractive: false));
        var page = Visit();

        var text = Assert.Single(page.FindAll("[data-connection]")).TextContent;
        Assert.Contains(snapshot, text, StringComparison.Ordinal);
        Assert.Contains(DisplayZone.Utc.Moment(Samples.Now), text, StringComparison.Ordinal);
        Assert.Null(page.Find("header.top").QuerySelector(".age"));
    }

    [Theory]
    [InlineData("en", "Live")]
    [InlineData("zh-Hans", "实时")]
    public void A_connected_page_is_live_and_carries_the_text_for_a_lost_connection(string culture, string live)
    {
        Use(culture);
        var page = Visit();

        Assert.StartsWith(live, page.Find("[data-connection=live]").TextContent, StringComparison.Ordinal);
        Assert.Single(page.FindAll("[data-connection=live] + [data-connection=snapshot]"));
    }
}
