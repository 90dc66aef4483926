using Bunit;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Tests;

public sealed class ServicePageTests : Circuit
{
    private const string Confirm = "#servers dialog button.primary";

    private IEnumerable<string> Drains => Portal.Calls.Where(call => call.StartsWith("start", StringComparison.Ordinal));

    [Fact]
    public void Several_servers_are_drained_with_one_dialog()
    {
        var page = AskToDrainTwo();
        Assert.Empty(Portal.Calls);
        Assert.Equal("clusterportal drain http 10.1.0.1:80 -c web-pair\nclusterportal drain http 10.1.0.2:80 -c web-pair",
            page.Find(".cli pre").TextContent);

        page.Find(Confirm).Click();

        Assert.Equal(["start drain web-pair http", "start drain web-pair http"], Drains);
        Assert.Empty(page.FindAll("#servers input[checked]"));
    }

    [Fact]
    public void A_drain_whose_plan_has_a_warning_waits_for_its_own_confirmation()
    {
        TopologyPlan plan = new([new("", OperationRequest.Obstructed, "It would wait.", "warning")], []);
        Portal.ActionPlan = Task.FromResult(new Answer<TopologyPlan>(plan, null));
        var page = AskToDrainTwo();

        page.Find(Confirm).Click();

        Assert.Empty(Drains);
        Assert.Contains("10.1.0.1:80", page.Find("dialog h2").TextContent);
        Assert.Equal(2, page.FindAll("#servers input[checked]").Count);
    }

    [Fact]
    public void A_selection_that_leaves_no_working_server_is_not_drained_and_says_why()
    {
        var page = Visit("services/http");
        page.Find("#servers thead input").Change(true);

        page.Find("#servers > header > .actions > button").Click();

        Assert.True(page.Find(Confirm).HasAttribute("disabled"));
        Assert.Contains("No working server would be left for http", page.Find("#servers dialog").TextContent);
    }

    [Fact]
    public void The_page_says_who_saw_the_service_answer()
    {
        Portal.Status = SamplesServed.Observed(Samples.Healthy());

        var page = Visit("services/http");

        Assert.Equal("VIP reachable", page.Find("header .pill.good").TextContent); // as on Status, because the check only connects
        Assert.Contains("Its client check passes on web1.", page.Find(".evidence").TextContent);
    }

    [Fact]
    public void The_kernels_table_is_a_tab_with_the_names_of_ipvsadm()
    {
        var page = Visit("services/http");

        page.FindAll("#servers .tabs button")[^1].Click();

        Assert.StartsWith("TCP 192.168.2.254:80", page.Find("#servers caption").TextContent);
        Assert.Contains("InActConn", page.Find("#servers thead").TextContent);
        Assert.Equal("Route", page.Find("#servers tbody tr td").TextContent);
    }

    private IRenderedComponent<IComponent> AskToDrainTwo()
    {
        Portal.Status = SamplesShapes.Wide();
        var page = Visit("services/http");
        page.FindAll("#servers tbody input")[0].Change(true);
        page.FindAll("#servers tbody input")[1].Change(true);
        page.FindAll("button").Single(button => button.TextContent == "Drain 2 servers…").Click();
        return page;
    }
}
