using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

public sealed class ClientPanelTests : Circuit
{
    [Theory]
    [InlineData("en", "Its client check passes on web1.", "12 min", "Node failure")]
    [InlineData("zh-Hans", "服务正常", "12 分钟", "已从 lvs-master 迁移到 lvs-backup")]
    public void The_status_shows_what_clients_get_and_the_newest_incidents(string culture, string seen, string length, string cause)
    {
        Use(culture);
        var page = Show(SamplesServed.Observed(Samples.Healthy()));

        var row = page.FindAll(".client")[^1];
        Assert.All([seen, "99.972 %"], text => Assert.Contains(text, row.TextContent, StringComparison.Ordinal));
        Assert.All([length, cause, "312"], text => Assert.Contains(text, page.Find("#incidents").TextContent, StringComparison.Ordinal));
        Assert.Equal([48, 44, 2, 2], ((string[])["g", ".up", ".unsure", ".out"]).Select(bar => row.QuerySelectorAll(bar).Length));
    }

    [Fact]
    public void Incidents_are_paged_and_planned_moves_are_listed_apart()
    {
        var page = Render<Failover>(parameters => parameters.Add(one => one.Cluster, "web-pair"));
        Assert.Matches("(?s)312 ms, measured.*after revision 2 by ada.*12 min, estimated", page.Find("#incidents").TextContent);
        page.FindAll("#incidents footer button")[1].Click();
        Assert.Equal(3, page.FindAll("#incidents tbody tr").Count);
        page.Find("#incidents [aria-pressed=false]").Click();
        Assert.Contains("Failback", Assert.Single(page.FindAll("#incidents tbody tr")).TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void A_thousand_services_take_five_rows_and_each_can_be_found()
    {
        var page = Show(SamplesLarge.Status("shops"));
        var first = Names();
        page.FindAll("#clients footer button")[^1].Click();
        Assert.Equal(10, first.Union(Names(), StringComparer.Ordinal).Count());
        page.Find("#clients input").Input("shop-421");
        Assert.Equal(["shop-421"], Names());

        List<string> Names() => [.. page.FindAll(".client .now strong").Select(name => name.TextContent)];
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
