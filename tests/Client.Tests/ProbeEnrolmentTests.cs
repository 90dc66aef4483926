using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Client.Tests;

public sealed class ProbeEnrolmentTests : Circuit
{
    [Fact]
    public void Nodes_leads_to_the_commands_that_enrol_and_run_a_probe()
    {
        var link = Visit("nodes").FindAll("a").Single(one => one.TextContent.Trim() == "Add a probe…");
        Services.GetRequiredService<NavigationManager>().NavigateTo(link.GetAttribute("href")!);
        var page = Render<Access>();

        page.Find("[aria-labelledby=enrolment] input").Input("office");
        page.Find("[aria-labelledby=enrolment] button").Click();

        Assert.Equal(["enrol web-pair office 60 as probe"], Portal.Calls);
        Assert.Equal(["echo enrol_secret_once | enrol", $"clusterportal-agent probe --target http://{Samples.Vip}/"],
            page.FindAll(".once pre").Select(command => command.TextContent));
    }

    [Fact]
    public void Only_an_admin_is_offered_a_probe()
    {
        Portal.User = new("bob", Roles.Operator);
        Assert.DoesNotContain("Add a probe", Visit("nodes").Markup, StringComparison.Ordinal);
    }
}
