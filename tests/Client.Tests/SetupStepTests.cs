using Bunit;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

public sealed class SetupStepTests : Circuit
{
    public SetupStepTests() => Portal.Status = Samples.Healthy() with
    {
        Nodes = [.. Samples.Healthy().Nodes.Select((node, i) => node with { Enrolled = i == 0, Connected = false, Report = null })],
    };

    [Fact]
    public void The_steps_follow_the_cluster_until_it_runs()
    {
        var page = Visit();
        Assert.Contains("1 of 4 installed", page.Find(".enrol [aria-current=step]").TextContent, StringComparison.Ordinal);
        Assert.Empty(page.FindAll(".enrol .bad"));
        page.Find(".enrol .line button").Click();
        Assert.Equal(["agent web-pair on 3 machines 60"], Portal.Calls);
        Assert.Contains("Works on 3 machines, for 60 minutes.", page.Find(".enrol .command").TextContent, StringComparison.Ordinal);

        Portal.Push(Samples.Healthy());

        page.WaitForAssertion(() => Assert.Equal("The cluster is set up", page.Find(".enrol h2").TextContent));
        Assert.Empty(page.FindAll(".enrol pre"));

        Portal.Push(Portal.Status with { Nodes = [.. Portal.Status.Nodes.Select(node => node with { Connected = false, Report = null })] });
        page.WaitForAssertion(() => Assert.Empty(page.FindAll(".enrol")));
    }

    [Fact]
    public void A_viewer_sees_the_steps_but_no_button()
    {
        Portal.User = new("viewer", Roles.Viewer);
        var page = Visit();
        Assert.Equal(4, page.FindAll(".enrol ol li").Count);
        Assert.Empty(page.FindAll(".enrol button"));
    }
}
