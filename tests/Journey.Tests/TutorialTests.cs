using Microsoft.Playwright;
using Xunit.Abstractions;

namespace ClusterPortal.Journey.Tests;

[Trait("Suite", "extended")]
public sealed class TutorialTests(ITestOutputHelper output)
{
    private const string Cluster = "floating-ip";

    /// <summary>LVS and the watchdog need guests, so they are left to <c>./portal test tutorial.md</c>.</summary>
    [Fact]
    public async Task The_portal_of_the_tutorial_installs_a_cluster_and_serves_its_dashboard()
    {
        using var lab = new GuideLab("tests/Guides/three-voters.md", output);
        lab.Follow("--rocky", "node2", "--until", "Create the cluster");
        using var forward = lab.Open("forward", "portal", "5443");
        using var adminLink = lab.Open("sh", "portal", "clusterportal-server admin-link");
        var link = "https://" + forward.WaitFor(@"127\S+(?=\s)") + adminLink.WaitFor(@"(?<=https://192.0.2.5:5443)\S+(?=\s)");

        await Visit.CheckAsync(link, Cluster, async visit =>
        {
            await visit.SeesAsync("h1", "Clusters");
            lab.Follow("--from", "Create the cluster", "--until", "Install the agents");
            await visit.Page.Locator("h2").GetByRole(AriaRole.Link, new() { Name = Cluster }).ClickAsync();
            await visit.PressAsync("Create the command");
            await visit.SeesAsync("main", "curl ");
        });

        lab.Follow("--from", "Install the agents", "--until", "Add a service and a watchdog");
    }
}
