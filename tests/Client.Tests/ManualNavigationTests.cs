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

    [Theory]
    [InlineData("troubleshooting#left-over", "problems#left-over")]
    [InlineData("troubleshooting#path-down", "problems#path-down")]
    [InlineData("troubleshooting#warnings-that-change-the-verdict", "problems#node-warnings")]
    [InlineData("dev/behaviour#agent-counters", "metrics#agent-counters")]
    [InlineData("dev/behaviour", "dev/protocol")]
    [InlineData("draft-checks", "changes")]
    [InlineData("guides/drbd#set-it-up", "guides/drbd#set-it-up")]
    [InlineData("guides/drbd#test-a-failover", "guides/drbd#rehearse-a-failover")]
    [InlineData("guides/lvs#nat", "guides/lvs#lvs-with-nat")]
    [InlineData("guides/lvs-nat#balance-ftp", "guides/lvs#balance-ftp")]
    [InlineData("guides/lvs-tun#set-it-up", "guides/lvs#lvs-with-tunnels")]
    [InlineData("guides/floating-ip#a-floating-ip", "guides/floating-ip#vip-and-service-tasks")]
    [InlineData("events#path-down", "events#path-down")]
    [InlineData("events#nothing", "events#nothing")]
    public void A_released_link_leads_to_where_its_text_is_now(string link, string target) =>
        Assert.EndsWith("manual/" + target, Follow(link), StringComparison.Ordinal);

    [Theory]
    [InlineData("comparison", "concepts#compared-with-keepalived-and-pacemaker")]
    [InlineData("comparison#what-is-proven", "limits#what-is-untested")]
    [InlineData("zh-Hans/comparison", "zh-Hans/concepts#与-keepalived-和-pacemaker-的比较")]
    [InlineData("zh-Hans/comparison#哪些功能已经过验证", "limits#what-is-untested")]
    [InlineData("platforms", "install#platforms")]
    [InlineData("platforms#run-in-a-container", "install#run-in-a-container")]
    [InlineData("dev/measurements", "figures")]
    [InlineData("dev/measurements#many-vips", "figures#many-vips-and-routed-vips")]
    [InlineData("dev/measurements#the-agents-memory", "dev/architecture#the-agents-memory")]
    [InlineData("guides/active-active", "guides/routed#active-active-directors")]
    [InlineData("guides/active-active#when-a-director-comes-or-goes", "guides/routed#when-a-director-comes-or-goes")]
    [InlineData("guides/active-active#limits", "guides/routed#limits-of-active-active-directors")]
    [InlineData("guides/web-pair#take-over", "guides/heartbeat#take-over-from-heartbeat")]
    [InlineData("guides/web-pair#rehearse-a-failover", "guides/heartbeat#replace-heartbeat-on-a-web-server-pair")]
    [InlineData("guides/commands", "guides/pacemaker#from-pcs-crm-and-ipvsadm")]
    [InlineData("guides/git", "guides/ansible#topologies-in-git")]
    [InlineData("guides/git#secrets", "guides/ansible#secrets")]
    [InlineData("everyday#give-read-only-access-or-delete-a-user", "security#give-read-only-access-or-delete-a-user")]
    [InlineData("everyday#create-an-api-token-for-a-script", "security#create-an-api-token-for-a-script")]
    [InlineData("everyday#drain-remove-or-add-a-backend", "guides/lvs-tasks#drain-remove-or-add-a-backend")]
    [InlineData("everyday#health-checks", "guides/lvs-tasks#health-checks")]
    [InlineData("everyday#move-a-group-and-release-it", "guides/floating-ip#move-the-vip-by-hand")]
    [InlineData("everyday#add-change-or-remove-a-vip", "guides/floating-ip#add-a-vip")]
    [InlineData("guides/pair#add-a-witness", "everyday#add-a-witness")]
    [InlineData("zh-Hans/guides/pair#添加见证节点", "zh-Hans/everyday#添加见证节点")]
    [InlineData("guides/pair#monitor-it", "everyday#monitor-a-cluster-without-a-portal")]
    [InlineData("guides/pair#if-the-two-lose-contact", "troubleshooting#split-brain-both-nodes-have-the-vip")]
    [InlineData("guides/lvs#keep-idle-connections", "load-balancing#idle-timeouts")]
    [InlineData("tutorial#7-add-a-service-and-a-watchdog", "fencing#watchdog")]
    [InlineData("portal#a-portal-that-freezes", "dev/architecture#a-portal-that-freezes")]
    [InlineData("limits#what-has-been-tested", "limits#what-is-untested")]
    [InlineData("figures#each-packet", "figures#throughput")]
    [InlineData("figures#safety", "limits#safety")]
    public void A_link_to_merged_text_leads_to_a_section_that_exists(string link, string target)
    {
        Assert.EndsWith("manual/" + target, Follow(link), StringComparison.Ordinal);
        var article = ManualArticle.Find(target.Split('#')[0]);
        Assert.NotNull(article);
        if (target.Split('#') is [_, var anchor])
            Assert.True(article.Has(anchor));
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

    private string Follow(string link)
    {
        var navigation = Services.GetRequiredService<NavigationManager>();
        navigation.NavigateTo("manual/" + link);
        Render<ManualPage>(p => p.Add(m => m.Address, link.Split('#')[0]));
        return Uri.UnescapeDataString(navigation.Uri);
    }
}
