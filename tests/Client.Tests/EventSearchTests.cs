using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

public sealed class EventSearchTests : Circuit
{
    [Theory]
    [InlineData("en", "db7 INTERVAL")]
    [InlineData("zh-Hans", "心跳延迟 db7")]
    public void A_search_finds_the_words_that_the_page_shows(string culture, string words)
    {
        Use(culture);
        Portal.History.Clear();
        Portal.History.AddRange([Late(1, "db7"), Late(2, "db8")]);
        var page = Render<Events>(p => p.Add(e => e.Cluster, "web-pair"));
        page.Find("input[type=search]").Enter(words);
        Assert.Contains("db7", Assert.Single(page.FindAll("table.events tbody tr")).TextContent);
    }

    [Fact]
    public void A_search_continues_on_older_pages()
    {
        var page = Render<Events>(p => p.Add(e => e.Cluster, "web-pair"));
        page.Find("input[type=search]").Enter("nowhere-to-be-found");
        Assert.Equal("next", Portal.Queries[^1].Cursor);
        Assert.Empty(page.FindAll("table.events"));
    }

    [Fact]
    public void A_time_range_goes_to_the_portal_and_holds_back_newer_events()
    {
        Portal.History.Clear();
        var page = Render<Events>(p => p.Add(e => e.Cluster, "web-pair"));
        page.Find("input[name=since]").Change("2020-01-01T10:00");
        page.Find("input[name=until]").Change("2020-01-01T11:00");
        var start = new DateTimeOffset(2020, 1, 1, 10, 0, 0, TimeSpan.Zero);
        Assert.Equal(new EventQuery(At: start.AddHours(1)) { Since = start }, Portal.Queries[^1]);
        Assert.Empty(page.FindAll("table.events"));
    }

    private static ClusterEvent Late(long id, string peer) => new(id, "web-pair", "web1", id, Samples.Now, EventKind.HeartbeatLate,
        EventSeverity.Warning, new Dictionary<string, string>(StringComparer.Ordinal) { ["peer"] = peer, ["intervalMs"] = "1200" });
}
