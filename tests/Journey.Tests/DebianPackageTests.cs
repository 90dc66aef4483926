using Microsoft.Playwright;

namespace ClusterPortal.Journey.Tests;

/// <summary>The first steps of the tutorial, with the packages in out/packages.</summary>
[Trait("Suite", "extended")]
public sealed class DebianPackageTests
{
    private const string Cluster = "floating-ip";

    [Fact]
    public async Task The_installed_portal_has_a_working_dashboard()
    {
        Install();
        // The machine shares the host's network and has no systemd, so the test chooses the port and runs the unit's command.
        var url = $"https://127.0.0.1:{Ports.Reserve()}";
        Run($"echo Urls={url} >>/etc/clusterportal/server.conf");
        using var portal = FreshMachine.Open("root", "$(sed -n s/^ExecStart=//p /usr/lib/systemd/system/clusterportal-server.service)");
        Wait.Until(() => Tool.Run("sh", "-c", $"curl -ks -m 5 -o /dev/null -w '%{{http_code}}' {url}/readyz || true") == "200",
            () => $"the portal is not ready:\n{portal.Screen}", pauseMs: 500);
        using var link = FreshMachine.Open("root", Tutorial("clusterportal-server admin-link"));
        Run(Tutorial("clusterportal-server admin-token")
            .Replace("https://192.0.2.5:5443", url, StringComparison.Ordinal)
            .Replace("sha256//...", link.WaitFor("sha256//[A-Za-z0-9+/]+="), StringComparison.Ordinal));

        await Visit.CheckAsync(link.WaitFor(@"https://\S+(?=\s)"), Cluster, async visit =>
        {
            await visit.SeesAsync("h1", "Overview");
            Run($"{Tutorial("cp /usr/share/doc")} && {Tutorial("clusterportal apply")}");
            await visit.Page.Locator("h2").GetByRole(AriaRole.Link, new() { Name = Cluster }).ClickAsync();
            await visit.PressAsync("Create the command for node1");
            await visit.SeesAsync("main", "curl ");
        });
    }

    private static void Install()
    {
        foreach (var package in Directory.GetFiles(Repository.PathOf("out/packages"), "*.deb"))
            File.Copy(package, FreshMachine.PathOf($"/root/{Path.GetFileName(package)}"));
        Run("umount /usr/share/dotnet"); // the packages need no .NET
        var command = Tutorial("apt-get install ./").Replace("amd64", "$(dpkg --print-architecture)", StringComparison.Ordinal);
        using var apt = FreshMachine.Open("root", $"apt-get update && DEBIAN_FRONTEND=noninteractive {command} --yes");
        Assert.True(apt.WaitForExit() == 0, apt.Screen);
    }

    private static string Tutorial(string beginning) => Repository.CommandIn(Repository.PathOf("docs/tutorial.md"), beginning);

    private static string Run(string line) => FreshMachine.Run("root", line);
}
