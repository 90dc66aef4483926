using Bunit;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

public sealed class CutOverPanelTests : Circuit
{
    [Fact]
    public void A_watched_cluster_shows_its_owner_and_the_take_over_instead_of_quorum_and_moves()
    {
        Portal.Status = SamplesShapes.Watched() with { Cluster = Samples.Healthy().Cluster };
        var page = Visit();
        Assert.Matches("is on lb1\\. The previous software runs the cluster", page.Markup);
        Assert.Matches("(?s)lb1.*active.*lb2.*backup", page.Find("#now").TextContent);
        Assert.DoesNotMatch("quorum|votes|stopped|unknown|Heartbeats", page.Find("#now").TextContent + page.Find(".figures").TextContent);
        Assert.Equal("Take over…", page.Find("header.top button.primary").TextContent);
    }

    [Theory]
    [InlineData("map")]
    [InlineData("nodes")]
    [InlineData("nodes/lb1")]
    [InlineData("services")]
    public void A_watched_cluster_offers_no_action_that_its_agents_would_not_carry_out(string section)
    {
        Portal.Status = SamplesShapes.Watched() with { Cluster = Samples.Healthy().Cluster };
        var commands = Visit(section).FindAll("button[title^=clusterportal]").Select(button => button.GetAttribute("title"));
        Assert.All(commands, command => Assert.DoesNotMatch("standby|out-of-service|maintenance|drain|restart|run-check", command));
    }

    [Fact]
    public void Observing_nodes_show_their_findings_and_offer_the_import_and_the_take_over()
    {
        var found = new CutOverReport { Observing = true, Predecessors = ["keepalived"], Differences = ["a weight differs"] };
        var healthy = Samples.Healthy();
        Portal.Status =
            healthy with { Nodes = [.. healthy.Nodes.Select(n => n with { Report = n.Report! with { Groups = [], CutOver = found } })] };
        var page = Visit();
        Assert.Contains("ClusterPortal does not fail over", page.Markup);
        Assert.Contains("Running or enabled: keepalived", page.Markup);
        Assert.Contains("a weight differs", page.Markup);
        Assert.Equal(healthy.Nodes.Count, Visit("nodes").FindAll("td .pill.warn").Count(state => state.TextContent == "observing"));

        page.FindAll("button").Single(b => b.TextContent == "Read the configuration").Click();
        Assert.True(Assert.Single(Portal.Collections).DryRun);
        Assert.Contains("The advert interval differs.", page.Markup);

        page.FindAll("[aria-labelledby=cut-over] button").Single(b => b.TextContent == "Take over…").Click();
        Assert.Empty(Portal.Calls);
        page.FindAll("dialog button.primary").Single(b => b.TextContent == "Take over").Click();
        Assert.StartsWith("start take-over web-pair", Assert.Single(Portal.Calls));
    }

    [Fact]
    public void A_take_over_stops_at_a_risk_unless_the_user_accepts_risks()
    {
        Portal.Status = SamplesShapes.Watched() with { Cluster = Samples.Healthy().Cluster };
        var page = Visit();
        Portal.Needs = TopologyPlan.NoImpact;
        TakeOver(acceptsRisks: true);
        Assert.Empty(Portal.Calls);
        TakeOver(acceptsRisks: false);
        Assert.StartsWith("start take-over", Assert.Single(Portal.Calls));

        void TakeOver(bool acceptsRisks)
        {
            page.Find("header.top button.primary").Click();
            page.Find("dialog .consent input").Change(acceptsRisks);
            page.FindAll("dialog button.primary").Single(b => b.TextContent == "Take over").Click();
        }
    }
}
