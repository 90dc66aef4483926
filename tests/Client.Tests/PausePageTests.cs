using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Tests;

/// <summary>The dashboard before, during and after a pause of the network.</summary>
public sealed class PausePageTests : Circuit
{
    [Theory]
    [InlineData("en", GroupState.Starting, "up to 42 s more", "starting")]
    [InlineData("zh-Hans", GroupState.Started, "最多再运行 42 秒", "已启动")]
    public void A_held_group_shows_its_time_left(string culture, GroupState state, string shown, string hidden)
    {
        Use(culture);
        var held = new GroupReport { Group = "lvs", State = state, HoldRemainingMs = 42_000 };
        Portal.Status = Samples.Healthy().AsHypervisors().With("lvs-master", report => report with { Groups = [held] });
        var page = Visit("groups").Markup;
        Assert.Contains(shown, page, StringComparison.Ordinal);
        Assert.DoesNotContain(hidden, page, StringComparison.Ordinal);
    }

    [Fact]
    public void The_confirmation_says_how_long_it_waits_for_a_hold()
    {
        Portal.Status = Samples.FailedOver().AsHypervisors().With("lvs-backup", report => report with
        {
            Peers = [.. report.Peers.Select(peer => peer.Node == "lvs-master" ? peer with { ConfirmationWaitMs = 75_000 } : peer)],
        });
        var page = Render<NodePage>(p => p.Add(n => n.Cluster, "web-pair").Add(n => n.Node, "lvs-master"));
        page.FindAll("header button").Single(b => b.TextContent == "Confirm it is off…").Click();
        Assert.Contains("takes effect in 75 s. Until then, lvs-master could still hold", page.Find("dialog").TextContent);
    }

    [Theory]
    [InlineData("en", "", "The network paused for 4 s. Nothing moved.")]
    [InlineData("en", "db", "The network paused for 4 s. Moved or restarted: db.")]
    [InlineData("zh-Hans", "", "网络中断了 4 秒，没有发生迁移。")]
    public void The_event_is_told_in_seconds(string culture, string groups, string sentence)
    {
        Use(culture);
        var data = new Dictionary<string, string>(StringComparer.Ordinal) { ["durationMs"] = "4120", ["groups"] = groups };
        Assert.Equal(sentence, Services.GetRequiredService<IStringLocalizer<Strings>>().Event("a", EventKind.NetworkPaused, data));
    }

    [Fact]
    public void What_if_asks_about_a_switch()
    {
        Portal.Status = Samples.Healthy();
        Visit("what-if").Find("[name=switch-seconds]").Input("30");
        Assert.Contains("what if web-pair", Portal.Calls);
    }
}
