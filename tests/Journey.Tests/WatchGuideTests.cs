using Microsoft.Playwright;
using Xunit.Abstractions;

namespace ClusterPortal.Journey.Tests;

/// <summary>From an empty portal to a take-over in the browser, with Debian's keepalived and our packages under systemd.</summary>
[Trait("Suite", "extended")]
public sealed class WatchGuideTests(ITestOutputHelper output) : IDisposable
{
    private const string Portal = "https://192.0.2.5:5443";
    private const string File = "/etc/keepalived/keepalived.conf";

    private readonly GuideLab _lab = new("tests/Guides/watch-keepalived.md", output);

    public void Dispose() => _lab.Dispose();

    [Fact]
    public async Task Two_pastes_show_keepalived_and_its_faults_and_the_take_over_loses_no_request()
    {
        _lab.Follow("--until", "The machines add themselves");
        using var forward = _lab.Open("forward", "portal", "5443");
        var origin = "https://" + forward.WaitFor(@"127\S+(?=\s)");
        using var adminLink = _lab.Open("sh", "portal", "clusterportal-server admin-link");
        var link = origin + adminLink.WaitFor($@"(?<={Portal})\S+(?=\s)");

        await Visit.CheckAsync(link, "web", async visit =>
        {
            Paste((await CreateCommandAsync(visit)).Replace(origin, Portal, StringComparison.Ordinal));
            await visit.SeesAsync("main [role=status]", "Connected: 2 of 2");
            await visit.PictureAsync("command");
            await visit.Page.GetByRole(AriaRole.Link, new() { Name = "Open web" }).ClickAsync();
            await HeadlineSaysAsync(visit, "192.0.2.100 is on lb1");
            await visit.SeesAsync("main .verdict.good", "Observing");
            await visit.PictureAsync("owner");

            await FailOverAsync(visit);
            await SplitAsync(visit);
            await TakeOverAsync(visit);
        });
    }

    private static async Task<string> CreateCommandAsync(Visit visit)
    {
        await visit.SeesAsync("main .ways", "Adopt a cluster");
        await visit.PictureAsync("empty");
        await visit.Page.GetByRole(AriaRole.Link, new() { Name = "Watch a cluster" }).ClickAsync();
        await visit.Page.GetByLabel("Name of the cluster").FillAsync("web");
        await visit.PressAsync("Create the command");
        return (await visit.Page.Locator(".command pre").TextContentAsync())!;
    }

    private static Task SaysAsync(Visit visit, string text) =>
        Assertions.Expect(visit.Page.Locator("main")).ToContainTextAsync(text, new() { Timeout = 30_000 });

    private static Task HeadlineSaysAsync(Visit visit, string text) =>
        Assertions.Expect(visit.Page.Locator("main .verdict")).ToContainTextAsync(text, new() { Timeout = 30_000 });

    /// <summary>As an ordinary user, once as it is and once after "sudo". The token must be in no log.</summary>
    private void Paste(string command)
    {
        var token = command.Split("| sh -c")[0].TrimEnd().Split(' ')[^1].Trim('\'');
        foreach (var (host, typed) in new[] { ("lb1", command), ("lb2", "sudo " + command) })
        {
            Run(host, "useradd -m ada && echo 'ada ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ada");
            Assert.Contains($"Enrolled as {host} of cluster web", Run(host, $"runuser -l ada -s /bin/bash <<'END'\n{typed}\nEND"));
            var log = Run(host, "journalctl --no-pager --identifier sudo");
            Assert.Contains("node.sh", log, StringComparison.Ordinal);
            Assert.DoesNotContain(token, log, StringComparison.Ordinal);
        }
    }

    private async Task FailOverAsync(Visit visit)
    {
        Run("lb1", "systemctl stop keepalived");
        await HeadlineSaysAsync(visit, "192.0.2.100 moved from lb1 to lb2");
        await SaysAsync(visit, "lb1 cannot take over");
        await visit.SeesAsync("main .figures", "lb1 to lb2");
        Assert.Matches(@"lb1 +lb2 +watched", Run("portal", "clusterportal get failovers"));
        Run("lb1", "systemctl start keepalived");
        await HeadlineSaysAsync(visit, "192.0.2.100 is on lb1");
    }

    private async Task SplitAsync(Visit visit)
    {
        Run("lb2", $"sed -i 's/router_id 51/router_id 52/' {File} && systemctl restart keepalived");
        await HeadlineSaysAsync(visit, "Split-brain: a VIP is on two nodes");
        await SaysAsync(visit, "differ in virtual_router_id");
        await visit.PictureAsync("split", fullPage: false);
        Run("lb2", $"sed -i 's/router_id 52/router_id 51/' {File} && systemctl restart keepalived");
        Run("lb1", "systemctl restart keepalived"); // its announcement ends the split for the router, too
        Run("client", "timeout 60 sh -c 'until curl -s -m 1 192.0.2.100 | grep lb1; do sleep 0.2; done'");
        await HeadlineSaysAsync(visit, "192.0.2.100 is on lb1");
    }

    private async Task TakeOverAsync(Visit visit)
    {
        Run("client", "systemd-run --unit ask sh -c 'while sleep 0.05; do curl -sS -m 2 192.0.2.100; done >/tmp/answers 2>&1'");
        await visit.Page.GetByRole(AriaRole.Button, new() { Name = "Take over" }).First.ClickAsync();
        await visit.Page.Locator("dialog[open] button.primary, dialog[open] button.danger").ClickAsync();
        await SaysAsync(visit, "Quorum 2 of 2 votes");
        Assert.Equal("lb1", Run("client", "systemctl stop ask && uniq /tmp/answers").Trim());
        Run("lb1", "! pgrep keepalived");
    }

    private string Run(string host, string command)
    {
        using var shell = _lab.Open("sh", host, command);
        Assert.True(shell.WaitForExit() == 0, $"{host}: {shell.Screen}");
        return shell.Screen;
    }
}
