using ClusterPortal.EndToEnd.Tests.Look;
using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests;

/// <summary>The part of drafts that only a browser has: its storage.</summary>
[Collection(DemonstrationCollection.Name)]
[Trait("Suite", "extended")]
public sealed class DraftBrowserTests
{
    private const string Topology = "/clusters/web-pair/topology";

    [Fact]
    public async Task A_draft_survives_a_reload_without_its_secret_and_ends_with_the_sign_out()
    {
        await using var portal = await SamplePortal.StartAsync();
        await using var browser = await BrowserSession.StartAsync(
            portal.Address, Path.Combine(AppContext.BaseDirectory, "look"), new View(ColorScheme.Light, "en", 1440));
        var page = browser.Page;
        Task<string> StoredAsync(string storage) => page.EvaluateAsync<string>($"JSON.stringify({storage})");

        await browser.OpenAsync(Topology);
        await page.EvaluateAsync("localStorage.setItem('draft:web-pair', 'left by 0.2.0')");
        var editor = page.Locator(".cm-content");
        await Assertions.Expect(editor).ToContainTextAsync("name: web-pair");
        await editor.FillAsync("name: web-pair\nsafty: fast");
        await Assertions.Expect(page.Locator(".cm-lintRange-error")).ToContainTextAsync("fast");
        await editor.PressSequentiallyAsync("\nfailb");
        await page.GetByRole(AriaRole.Option, new() { Name = "failback" }).ClickAsync();
        await Assertions.Expect(editor).ToContainTextAsync("failback:");
        await editor.FillAsync("""{ "name": "web-pair", "alerts": { "webhooks": ["https://chat.example/hunter2"] } }""");
        await page.WaitForFunctionAsync("JSON.stringify(sessionStorage).includes('chat.example')");

        await browser.OpenAsync(Topology);
        await Assertions.Expect(page.Locator("main")).ToContainTextAsync("Enter these again: /alerts/webhooks/0");
        await browser.PictureAsync("draft-restored");
        Assert.DoesNotContain("hunter2", await StoredAsync("sessionStorage"), StringComparison.Ordinal);
        Assert.DoesNotContain("draft:", await StoredAsync("localStorage"), StringComparison.Ordinal);

        await page.RouteAsync("**/account/sign-out", route => route.FulfillAsync(new() { ContentType = "text/html", Body = "signed out" }));
        await page.Locator("[popovertarget=account]").ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
        await page.WaitForURLAsync("**/account/sign-out");
        Assert.DoesNotContain("draft:", await StoredAsync("sessionStorage"), StringComparison.Ordinal);
    }
}
