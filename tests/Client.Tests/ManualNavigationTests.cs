using Bunit;
using ClusterPortal.Client.Model.Manual;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Client.Tests;

public sealed class ManualNavigationTests : Circuit
{
    [Theory]
    [InlineData("GROUP-blocked", "manual/problems#group-blocked")]
    [InlineData("email", "manual/monitoring#alerts-by-email")]
    [InlineData("add backend", "manual/guides/lvs-tasks#drain-remove-or-add-a-backend")]
    [InlineData("forgot password", "manual/troubleshooting#forgot")]
    [InlineData("uninstall", "manual/install#uninstall")]
    [InlineData("split brain", "manual/troubleshooting#split-brain")]
    [InlineData("VIP not moving", "manual/troubleshooting#vip-not-moving")]
    [InlineData("  rollout staged ", "manual/changes#staged-rollout")]
    [InlineData("脑裂", "manual/zh-Hans/")]
    public void Enter_opens_the_best_result(string query, string target)
    {
        var page = Render<ManualPage>();
        page.Find("input").Input(query);
        page.Find("form").Submit();

        Assert.Contains(target, Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("port", "^ports?$")]
    [InlineData("lease", "^leases?$")]
    [InlineData("watchd", "^watchdog")]
    public void A_search_matches_whole_words_or_else_completes_the_last(string query, string pattern)
    {
        var hits = ManualSearch.Find(query, "en").Where(hit => hit.Match.Length > 0).ToList();

        Assert.NotEmpty(hits);
        Assert.All(hits, hit => Assert.Matches("(?i)" + pattern, hit.Match));
        Assert.All(hits, hit => Assert.DoesNotMatch(@"[a-z]\0|\0[a-z]", $"{hit.Before}\0{hit.After}"));
    }

    [Fact]
    public void A_search_needs_every_word_and_has_limits()
    {
        Assert.Empty(ManualSearch.Find("quorum (.*<b>", "en"));
        Assert.Empty(ManualSearch.Find(" ", "en"));
        Assert.Equal(ManualSearch.MostHits, ManualSearch.Find("node".PadRight(ManualSearch.LongestQuery) + "zzzz", "en").Count);
        Assert.Contains(ManualSearch.Find("ARP_IGNORE", "en"), hit => hit.Match == "arp_ignore");
    }

    [Fact]
    public void The_contents_list_every_page_and_the_sections_of_the_open_one()
    {
        var listed = ManualContents.In("en").Concat(ManualContents.In("zh-Hans")).SelectMany(part => part).Select(entry => entry.Address);
        Assert.Equal([""], ManualFiles.Addresses.Where(address => !Path.HasExtension(address)).Except(listed));

        var page = Render<ManualPage>(p => p.Add(m => m.Address, "quorum"));
        Assert.Equal("Reference", Assert.Single(page.FindAll("details[open] summary")).TextContent);
        Assert.Equal(page.FindAll("article h2").Select(heading => "manual/quorum#" + heading.Id),
            page.FindAll("[aria-current] + ul a").Select(link => link.GetAttribute("href")));
    }

    [Fact]
    public void A_pipe_in_a_table_has_no_backslash() => Assert.Contains(
        Render<ManualPage>(p => p.Add(m => m.Address, "cli")).FindAll("td code"),
        code => code.TextContent == "--allow interruption|none|stop");
}
