using Bunit;
using ClusterPortal.Client.Model.Fleet;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Tests;

/// <summary>Status shows what has failed, in that program's own words, without a click.</summary>
public sealed class CauseFirstTests : Circuit
{
    private const string Error = "AH00526: Syntax error on line 1 of <site>.conf";

    private IStringLocalizer Words => Services.GetRequiredService<IStringLocalizer<Strings>>();

    [Theory]
    [InlineData("en", "The check haproxy fails")]
    [InlineData("zh-Hans", "haproxy")]
    public void The_headline_quotes_a_failing_check(string culture, string title)
    {
        Use(culture);
        Portal.Status = SamplesChecked.Pair(failing: "lb2");

        var banner = Visit().Find(".verdict").TextContent;
        Assert.Contains(title, banner, StringComparison.Ordinal);
        Assert.Matches("haproxy.*(connection refused|连接被拒绝)", banner);
        Assert.Equal(culture == "en", banner.Contains("fails on", StringComparison.Ordinal));
    }

    [Fact]
    public void The_headline_keeps_the_programs_words_when_the_failure_becomes_an_outage()
    {
        var failed = new GroupReport { Group = "web0", State = GroupState.Failed, Failures = 1, FailedResource = "apache", Error = Error };
        var onStandby = SamplesChecked.Pair().With("lb2", report => report with { Groups = [failed] });
        var everywhere = onStandby.WithAll(report => report with { Groups = [failed], Addresses = [] });

        Assert.All([onStandby, everywhere], status =>
        {
            Portal.Status = status;
            Assert.Matches($"(?s)apache has failed.*{Error}", Visit().Find(".verdict").TextContent);
        });
    }

    [Fact]
    public void An_outage_during_planned_work_is_blamed_on_the_program()
    {
        CandidateReport[] candidates =
            [new("lb1", "ruled-out", 0, "condition") { Condition = "haproxy" }, new("lb2", "ruled-out", 0, "standby")];
        var plan = new PlacementReport { Group = "web0", Candidates = candidates, WaitingFor = WaitReasons.NoCandidate };
        Portal.Status = SamplesChecked.Pair(failing: "lb1")
            .WithAll(report => report with { Groups = [], Addresses = [], Placement = [plan] })
            .With("lb2", report => report with { Membership = report.Membership with { Standby = true } });

        Assert.Matches("(?s)haproxy fails.*on lb1: connection refused", Visit().Find(".verdict").TextContent);
    }

    [Fact]
    public void The_box_of_each_node_shows_its_check_and_only_an_admin_can_edit_it()
    {
        Portal.Status = SamplesChecked.Pair(failing: "lb2");
        Assert.Equal([true, false], Visit().FindAll("button.check").Select(check => check.ClassList.Contains("good")));

        Portal.User = new("bob", Roles.Viewer);
        Assert.Equal(["haproxy", "haproxy"], Visit().FindAll("a.check").Select(check => check.TextContent.Trim()));
    }

    [Fact]
    public void The_title_of_the_tab_begins_with_an_outage_but_not_with_a_warning()
    {
        var outage = SamplesChecked.Pair().WithAll(report => report with { Groups = [], Addresses = [] });

        Assert.StartsWith("⚠ ", TabAlarm.Of(outage, Samples.Now, Words), StringComparison.Ordinal);
        Assert.Empty(TabAlarm.Of(SamplesChecked.Pair(failing: "lb2"), Samples.Now, Words));
    }
}
