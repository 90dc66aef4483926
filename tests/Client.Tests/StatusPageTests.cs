using Bunit;
using ClusterPortal.Client.Model.Live;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Client.Tests;

public sealed class StatusPageTests : Circuit
{
    [Theory]
    [InlineData("en", "312 ms down, measured")]
    [InlineData("zh-Hans", "312 毫秒 中断（实测）")]
    public void The_last_failover_is_a_figure_and_a_failback_does_not_displace_it(string culture, string downtime)
    {
        Use(culture);
        var failover = Samples.Story() with { ClientGapMs = 312, DowntimeMs = 312 };
        var failback = failover with { Id = 500, Cause = OrderCause.Failback, ClientGapMs = 3, DowntimeMs = 3 };

        var figures = Show(Samples.Healthy() with { Failovers = [failback, failover] }).FindAll(".figure .value");

        Assert.Equal(4, figures.Count);
        Assert.Equal(downtime, figures[^1].TextContent);
    }

    [Fact]
    public void A_restart_on_the_same_node_is_not_shown_as_a_move()
    {
        var restart = Samples.Story() with { Cause = OrderCause.ResourceFailed, From = "lb1", To = "lb1" };

        var figures = Show(Samples.Healthy() with { Failovers = [restart] }).FindAll(".figure");

        Assert.Contains("restarted on lb1", figures[^1].TextContent);
    }

    [Fact]
    public void Real_servers_are_not_blamed_while_no_node_holds_the_VIP()
    {
        var names = Samples.Healthy().Nodes.Select(node => node.Name).ToArray();
        var status = Samples.Healthy() with { Nodes = [.. names.Select(name => Samples.Node(name, names, owner: null))] };

        Assert.Contains("No director sends them clients", Show(status).Find(".figures").TextContent);
    }

    [Theory]
    [InlineData(true, "– ")]
    [InlineData(false, "– not over yet")]
    public void A_pause_of_the_whole_network_is_not_shown_as_a_failover(bool isPaused, string figure)
    {
        var waiting = Samples.Story() with { Cause = OrderCause.NodeLost, To = null, Finished = false, DowntimeMs = null };
        var status = Samples.FailedOver() with { Failovers = [waiting] };
        var alone = Samples.Healthy().Nodes.Select(node => Samples.Node(node.Name, [node.Name], owner: null));

        var figures = Show(isPaused ? status with { Nodes = [.. alone] } : status).FindAll(".figure .value");

        Assert.Equal(figure, figures[^1].TextContent);
    }

    [Fact]
    public void A_cluster_without_services_counts_its_nodes_and_groups_instead()
    {
        var figures = Show(SamplesShapes.Machines()).FindAll(".figure .value").Select(figure => figure.TextContent);

        Assert.Equal(["– ", "3 of 3 up", "5 of 5 running", "– "], figures);
    }

    [Fact]
    public void Old_reports_give_no_figures()
    {
        var page = Show(Samples.Healthy());

        Clock.Advance(TimeSpan.FromSeconds(9));

        page.WaitForAssertion(() => Assert.Equal(["–", "–"], page.FindAll(".figure strong").Take(1..3).Select(one => one.TextContent)));
    }

    [Fact]
    public void The_availability_is_that_of_the_worst_service_and_is_never_rounded_up()
    {
        var periods = new UptimeRange("", 2, TimeSpan.FromDays(1)).Until(Samples.Now);
        ServedTime whole = new(86_400_000, 0, 0);

        var uptime = Uptime.Of(periods,
        [
            new(SubjectKind.Service, "http", [whole with { OutageMs = 2 }, whole]),
            new(SubjectKind.Service, "api", [whole, whole with { OutageMs = 5 }]),
        ]);

        Assert.Equal("99.999", uptime.Percent);
        Assert.Equal(5, uptime.Total.OutageMs);
        Assert.Equal([2, 5], uptime.Periods.Select(period => period.Time.OutageMs));
    }

    [Fact]
    public async Task Pages_share_one_reading_of_the_history_until_a_failover()
    {
        using var readings = new Uptimes();
        var first = await ReadAsync(Portal.Status);

        Assert.Same(first, await ReadAsync(Portal.Status with { Version = 99 }));
        Assert.NotSame(first, await ReadAsync(Portal.Status with { Failovers = [Samples.Story() with { Id = 500 }] }));

        Task<Uptime> ReadAsync(ClusterStatus status) => readings.OfAsync(Portal, status, UptimeRange.Month, past: null, Samples.Now);
    }

    [Theory]
    [InlineData("1 h", 60)]
    [InlineData("30 days", 30)]
    public void What_clients_got_has_longer_ranges(string range, int bars)
    {
        var page = Show(Samples.Healthy());

        page.FindAll("#seconds button").Single(tab => tab.TextContent == range).Click();

        Assert.Equal(bars, page.FindAll("#seconds .bars span").Count);
    }

    [Fact]
    public void Finished_operations_leave_one_line_and_the_last_failure()
    {
        var page = Show(Samples.Healthy() with
        {
            Operations = [.. Enumerable.Range(1, 6).Select(i => new ClusterOperation
            {
                Id = Guid.NewGuid(), Kind = OperationKind.Standby, Subject = $"n{i}", By = "ada", StartedAt = Samples.Now.AddSeconds(-i),
                EndedAt = Samples.Now.AddSeconds(-i), State = i == 4 ? OperationState.Failed : OperationState.Done,
                Steps = [new("cluster", OperationState.Done)],
            })],
        });
        Assert.Equal(["operation good", "operation bad"], page.FindAll(".operation").Select(card => card.ClassName));
        Assert.Empty(page.FindAll(".operation li"));
    }

    private IRenderedComponent<Map> Show(ClusterStatus status)
    {
        Portal.Status = status;
        return Render<Map>(parameters => parameters.Add(page => page.Cluster, status.Cluster.Name));
    }
}
