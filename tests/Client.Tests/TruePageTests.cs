using Bunit;
using ClusterPortal.Client.Model.Actions;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

/// <summary>Pages and dialogs say what the reports show.</summary>
public sealed class TruePageTests : Circuit
{
    private const string Drained = "192.168.2.250:80";

    [Theory]
    [InlineData(OperationKind.Standby, false)]
    [InlineData(OperationKind.Standby, true)]
    [InlineData(OperationKind.Maintenance, false)]
    [InlineData(OperationKind.Fence, false)]
    [InlineData(OperationKind.ConfirmFenced, true)]
    [InlineData(OperationKind.Restart, true)]
    public void An_action_on_a_hypervisor_asks_first_and_names_its_groups(string kind, bool isSilent)
    {
        var status = Samples.Healthy().AsHypervisors();
        var advice = Adviser.Of(isSilent ? status.WithSilent("lvs-master") : status, new(kind, "lvs-master", "lvs", "lvs-master"),
            Samples.Now);
        Assert.NotEqual(Grade.AtOnce, advice.Grade);
        Assert.Matches(@"\blvs[ .]", new TextBook<Strings>().Say("Consequence_" + advice.Word, advice.Data));
    }

    [Theory]
    [InlineData("lvs-backup", "started", "On lvs-backup.")]
    [InlineData("nobody", "failed", "Not running on any node.")]
    public void A_group_is_not_on_the_node_where_it_failed(string owner, string state, string place)
    {
        Portal.Status = Edits.RunningOn(owner)
            .With("lvs-master", r => r with { Groups = [new() { Group = "lvs", State = GroupState.Failed, FailCount = 1 }] });
        var page = Visit("groups");
        Assert.Equal(state, page.Find(".group .pill").TextContent);
        Assert.Contains(place, page.Find(".group .owner").TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(CheckState.Up)]
    [InlineData(CheckState.Down)]
    public void A_drained_server_that_left_the_table_is_safe_to_stop_and_can_return(CheckState check)
    {
        Portal.Status = Edits.RunningOn("lvs-master").With("lvs-master", r => r with
        {
            Checks = [new() { Service = "http", RealServer = Drained, State = check }],
            Table = r.Table with { Services = [r.Table.Services[0] with { Destinations = [r.Table.Services[0].Destinations[0]] }] },
        });
        var server = ServiceRows.Of(Portal.Status, Samples.Now)[0].Servers.Single(s => s.Remote == Drained);
        Assert.Equal(("drained", 0), (server.State, server.Weight));
        var line = Render<ServicePage>(p => p.Add(m => m.Cluster, "web-pair").Add(m => m.Service, "http"))
            .FindAll("tr").First(row => row.TextContent.Contains(Drained, StringComparison.Ordinal)).TextContent;
        Assert.Contains("safe to stop", line, StringComparison.Ordinal);
        Assert.Contains("End draining", line, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_quorum_nothing_is_moving_and_the_director_is_not_said_to_be_silent()
    {
        var story = Samples.Story() with { Finished = false, To = null, StartedAt = Samples.Now.AddSeconds(-3) };
        Portal.Status = Edits.WithoutQuorum().With("lvs-backup", r => r with { Table = r.Table with { Services = [] } }) with
        {
            Failovers = [story],
        };
        var page = Visit().Markup + Visit("services/http").Markup;
        Assert.Contains("No node has taken over 192.168.2.254", page, StringComparison.Ordinal);
        Assert.Contains("no director runs this service", page, StringComparison.Ordinal);
        Assert.DoesNotContain("no recent report from a director", page, StringComparison.Ordinal);
    }

    [Fact]
    public void No_server_is_up_by_the_table_of_a_director_without_the_VIP()
    {
        var table = Samples.Healthy().Nodes[0].Report!.Table;
        var status = Edits.WithoutQuorum().With("lvs-backup", r => r with { Table = table });
        Assert.Equal("no-director", ServiceRows.Of(status, Samples.Now)[0].Servers[0].Why);
    }

    [Fact]
    public void A_failback_names_the_node_that_the_group_returned_to()
    {
        var failback = Samples.Story() with { Cause = "failback", From = "lvs-backup", To = "lvs-master" };
        Portal.Status = Samples.Healthy() with { Failovers = [failback] };
        Assert.StartsWith("Failback: lvs-master",
            Render<IncidentDetail>(p => p.Add(m => m.Cluster, "web-pair")).Find("#story").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void An_operator_is_not_told_that_the_audit_log_is_empty()
    {
        Portal.User = new("li", Roles.Operator);
        Assert.Contains("Only administrators", Render<Audit>().Find(".empty").TextContent, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("en", "lvs-master is lost", "Group lvs is down: it may still run on lvs-master")]
    [InlineData("zh-Hans", "lvs-master 已失联", "资源组 lvs 已中断：它可能仍在尚未隔离的 lvs-master 上运行")]
    public void The_cluster_page_folds_the_outage_under_its_cause_and_offers_the_remedy(string culture, string cause, string effect)
    {
        Use(culture);
        Portal.Status = Samples.FailedOver().AsHypervisors().With("lvs-backup", r => r with { Groups = [] }).WithPlan(new PlacementReport
        {
            Group = "lvs",
            Target = "lvs-backup",
            WaitingFor = "fencing",
            WaitingOn = "lvs-master",
            Remedies = [new("power-on", "lvs-master"), new("confirm-fenced", "lvs-master")],
        });
        var page = Render<Map>(p => p.Add(m => m.Cluster, "web-pair"));
        var problems = page.FindAll("[aria-labelledby=problems] li");
        Assert.Equal(2, problems.Count);
        Assert.Contains(cause, problems[0].TextContent, StringComparison.Ordinal);
        Assert.Contains("41", problems[0].QuerySelector("time")!.TextContent, StringComparison.Ordinal); // its last heartbeat
        Assert.Contains(effect, problems[0].QuerySelector("details")!.TextContent, StringComparison.Ordinal);
        page.Find(".verdict .next button").Click();
        Assert.Contains("lvs-master", page.Find("dialog").TextContent, StringComparison.Ordinal);
        Assert.Empty(Portal.Calls); // it asks first
    }
}
