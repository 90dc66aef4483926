using ClusterPortal.Benchmarks.Failover;
using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>Takes the pictures of docs/images that show the demo. PictureTests reads the names from this file.</summary>
internal sealed class ManualPictures(BrowserSession session, string folder)
{
    private const string Cluster = "/clusters/lvs-dr-pair/";

    private IPage Page => session.Page;

    public static async Task TakeAsync(string folder)
    {
        using var demo = new Demonstration();
        try
        {
            await demo.InitializeAsync();
            await using var session = await BrowserSession.StartAsync(demo.Address, folder, new(ColorScheme.Light, "en", 1440));
            await session.Page.GotoAsync(demo.SignInLink);
            await session.Page.Locator("form[action='account/once'] button").ClickAsync();
            await session.Page.Locator(".verdict.good").WaitForAsync();
            var pictures = new ManualPictures(session, folder);
            await pictures.WhileHealthyAsync();
            await pictures.OfFailoverAsync(demo.Lab);
        }
        finally
        {
            await demo.DisposeAsync();
        }
    }

    private async Task WhileHealthyAsync()
    {
        await session.OpenAsync("/new");
        await SaveAsync("new.png", "main");

        await session.OpenAsync(Cluster + "what-if");
        await Page.GetByRole(AriaRole.Checkbox, new() { Name = Lab.Master, Exact = true }).CheckAsync();
        await SaveAsync("what-if.png", "section:has(> #prediction)");

        await session.OpenAsync(Cluster + "nodes/" + Lab.Master);
        await Page.GetByRole(AriaRole.Button, new() { Name = "Take out of service" }).First.ClickAsync();
        await Page.Locator("dialog[open]").GetByText(Lab.Backup).First.WaitForAsync();
        await Assertions.Expect(Page.Locator("dialog[open] p.soft[role=status]")).ToHaveCountAsync(0); // the plan is being made
        await SaveAsync("plan.png", "dialog[open]");
    }

    private async Task OfFailoverAsync(Lab lab)
    {
        await session.OpenAsync(Cluster + "map");
        await Page.WaitForFunctionAsync(
            "() => !document.querySelector('.seconds .Unmeasured') && document.querySelector('.verdict.good')", null,
            new() { Timeout = 300_000, PollingInterval = 1_000 });
        await FailoverFilm.RecordAsync(
            Page, Path.Combine(folder, "demo.png"), () => lab.DemoAsync(CancellationToken.None, "kill", Lab.Master));
        await Assertions.Expect(Page.Locator(".verdict")).ToContainTextAsync("Failed over to " + Lab.Backup);

        await session.OpenAsync(Cluster + "failover");
        await Assertions.Expect(Page.Locator(".downtime .pill")).ToHaveTextAsync("measured", new() { IgnoreCase = true });
        await SaveAsync("failover.png", "section:has(#story)");
        await session.OpenAsync($"/culture/zh-Hans?returnTo={Cluster}failover");
        await SaveAsync("failover.zh-Hans.png", "section:has(#story)");
    }

    private async Task SaveAsync(string name, string element) =>
        await Page.Locator(element).ScreenshotAsync(new() { Path = Path.Combine(folder, name) });
}
