using Bunit;
using ClusterPortal.Client.Components;
using ClusterPortal.Client.Layout;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Client.Tests;

public sealed class TimeZoneTests : Circuit
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 15, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("No/Such_Zone", 330, "2026-01-15 17:30:00 UTC+5:30")]
    [InlineData("../../etc/passwd", -180, "2026-01-15 09:00:00 UTC-3")]
    [InlineData(null, int.MaxValue, "2026-01-16 02:00:00 UTC+14")]
    [InlineData("", 0, "2026-01-15 12:00:00 UTC")]
    public void An_unknown_zone_falls_back_to_the_offset_of_the_browser(string? name, int offset, string shown) =>
        Assert.Equal(shown, DisplayZone.Of(name, offset).Moment(Noon));

    [Fact]
    public void Times_follow_the_browser_until_UTC_is_chosen()
    {
        JSInterop.Setup<BrowserZone?>("clusterPortal.browserZone").SetResult(new BrowserZone("Asia/Shanghai", 480, Utc: false));
        var page = Render<MainLayout>(p => p.Add<Time>(l => l.Body, time => time.Add(t => t.At, Noon)));
        page.WaitForAssertion(() => Assert.Equal("2026-01-15 20:00:00 UTC+8", page.Find("time").TextContent));
        page.FindAll("button").Single(b => b.TextContent == "UTC").Click();
        page.WaitForAssertion(() => Assert.Equal("2026-01-15 12:00:00 UTC", page.Find("time").TextContent));
        Assert.Equal(true, JSInterop.VerifyInvoke("clusterPortal.useUtc").Arguments[0]);
    }

    [Fact]
    public void A_typed_time_is_read_in_the_zone_shown()
    {
        var bar = Render<PastBar>(p => p.Add(b => b.At, Noon).Add(b => b.Known, true).AddCascadingValue(DisplayZone.Of(null, 480)));
        Assert.Equal("2026-01-15T20:00:00", bar.Find("input").GetAttribute("value"));
        bar.Find("input").Change("0001-01-01T00:00:00"); // what a browser sends while the year is being typed
        bar.Find("input").Change("2026-01-15T21:00:00");
        var query = new Uri(Services.GetRequiredService<NavigationManager>().Uri).Query;
        Assert.Equal(Noon.AddHours(1), Moment.Read(Uri.UnescapeDataString(query.Split('=')[1])));
    }
}
