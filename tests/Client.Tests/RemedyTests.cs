using System.Globalization;
using Bunit;
using ClusterPortal.Client.Components;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

public sealed class RemedyTests : Circuit
{
    [Fact]
    public void A_clusters_remedy_stays_in_that_cluster() => Assert.Equal("clusters/web/map#problems",
        Render<RemedyLink>(p => p.Add(l => l.Topic, "node-lost").Add(l => l.StatusPage, "clusters/web/map"))
            .Find("a").GetAttribute("href"));

    [Fact]
    public void Every_warning_and_alert_links_to_a_remedy_in_the_portal()
    {
        const string alert = "Event_alert-opened_";
        var keys = new TextBook<Strings>().GetAllStrings(includeParentCultures: true).Select(text => text.Name).ToList();
        var alerts = keys.Where(k => k.StartsWith(alert, StringComparison.Ordinal) && k != alert + "node-fault")
            .Select(k => RemedyTopics.OfCode(k[alert.Length..]));
        var warnings = typeof(NodeWarning).GetFields().Select(f => RemedyTopics.OfWarning($"{f.GetRawConstantValue()} details"));
        Assert.All(alerts.Concat(warnings), topic =>
        {
            Assert.Equal("help/troubleshooting/" + topic,
                Render<RemedyLink>(p => p.Add(l => l.Topic, topic)).Find("a").GetAttribute("href"));
            var remedy = Assert.Single(Render<Troubleshooting>(p => p.Add(t => t.Topic, topic)).FindAll("section"));
            Assert.NotEqual(topic, remedy.QuerySelector("h2")!.FirstChild!.TextContent.Trim(), StringComparer.Ordinal);
        });
    }

    [Theory]
    [InlineData("en", false)]
    [InlineData("zh-Hans", true)]
    public void Every_topic_has_remedies_in_the_readers_language(string culture, bool isChinese)
    {
        var before = CultureInfo.CurrentUICulture;
        CultureInfo.CurrentUICulture = new(culture);
        try
        {
            var page = Render<Troubleshooting>();
            Assert.All(page.FindAll("section"), topic => Assert.NotNull(topic.QuerySelector("p")));
            Assert.All(page.FindAll("section p"), remedy => Assert.Equal(isChinese, remedy.TextContent.TrimEnd().EndsWith('。')));
            Assert.DoesNotMatch("NODE|GROUP", page.Markup);
            Assert.Contains(page.FindAll("code"), command => command.TextContent == "modprobe ip_vs");
        }
        finally
        {
            CultureInfo.CurrentUICulture = before;
        }
    }

    [Theory]
    [InlineData("healthy", "", 0)]
    [InlineData("from-a-newer-portal", "", 0)]
    [InlineData("address-twice", "", 1)]
    [InlineData("blind", "", 1)]
    [InlineData("degraded", "server-lost", 1)]
    [InlineData("node-lost", "not-balanced", 1)]
    public void A_verdict_links_to_its_remedy_if_it_has_one(string word, string reason, int links)
    {
        var verdict = new Verdict("warn", word, new Dictionary<string, string>(StringComparer.Ordinal) { ["reason"] = reason });
        Assert.Equal(links, Render<RemedyLink>(p => p.Add(l => l.Topic, RemedyTopics.OfVerdict(verdict))).FindAll("a").Count);
    }
}
