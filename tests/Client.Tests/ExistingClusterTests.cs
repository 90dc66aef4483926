using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Client.Tests;

public sealed class ExistingClusterTests : Circuit
{
    [Theory]
    [InlineData("watch")]
    [InlineData("adopt")]
    public void A_name_gives_one_command_which_can_be_revoked(string way)
    {
        var page = Create(way, " shop ");
        Assert.Contains("echo enrol_secret_once", page.Find("pre").TextContent, StringComparison.Ordinal);
        Assert.Equal("Connected: 0 of 3", page.Find("[role=status]").TextContent);
        Assert.Empty(page.FindAll("a.primary"));

        page.FindAll("button").Single(button => button.TextContent == "Revoke the command").Click();

        Assert.Equal([$"{way} shop on 3 machines 60", $"revoke enrolment {Guid.Empty}"], Portal.Calls);
        Assert.Empty(page.FindAll("pre"));
    }

    [Fact]
    public void A_cluster_that_has_arrived_can_be_opened() =>
        Assert.Equal("clusters/web-pair/map", Create("watch", "web-pair").Find("a.primary").GetAttribute("href"));

    private IRenderedComponent<ExistingCluster> Create(string way, string name)
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo(way);
        var page = Render<ExistingCluster>();
        page.Find("[name=cluster]").Input(name);
        page.Find("[name=machines]").Input("3");
        page.Find("form").Submit();
        return page;
    }
}
