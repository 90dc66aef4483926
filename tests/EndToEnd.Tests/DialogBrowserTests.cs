using ClusterPortal.EndToEnd.Tests.Look;
using ClusterPortal.Shared.Contracts;
using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests;

/// <summary>A click on a dialog's button leaves the focus in the field, so a browser sends no change event before it.</summary>
[Collection(DemonstrationCollection.Name)]
[Trait("Suite", "extended")]
public sealed class DialogBrowserTests
{
    /// <summary>A value that the portal writes into a field arrives late, and overwrites the keys typed since.</summary>
    private const string CountWrites = """
        {
          window.writes = 0;
          const { get, set } = Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value');
          const field = document.querySelector('dialog[open] [name=clusters]');
          Object.defineProperty(field, 'value', { get, set(text) { window.writes++; set.call(this, text); } });
        }
        """;

    [Fact]
    public async Task A_dialog_saves_the_field_that_has_the_focus()
    {
        var fake = Showcase.Portal();
        await using var portal = await SamplePortal.StartAsync(fake);
        await using var browser = await BrowserSession.StartAsync(
            portal.Address, Path.Combine(AppContext.BaseDirectory, "look"), new View(ColorScheme.Light, "en", 1440));
        var page = browser.Page;
        var dialog = page.Locator("dialog[open]");
        await browser.OpenAsync("/access");

        await EditAsync();
        await dialog.Locator("select").SelectOptionAsync(Roles.Admin);
        await dialog.Locator("[name=clusters]").SelectTextAsync();
        await page.EvaluateAsync(CountWrites);
        await page.Keyboard.TypeAsync("site3");
        Assert.StartsWith("user li admin site3 ", await SaveAsync(), StringComparison.Ordinal);
        Assert.Equal(0, await page.EvaluateAsync<int>("window.writes"));

        await EditAsync();
        await dialog.Locator("[name=clusters]").SelectTextAsync();
        await page.Keyboard.InsertTextAsync("pasted"); // text without key events
        Assert.Contains(" pasted ", await SaveAsync(), StringComparison.Ordinal);

        await EditAsync();
        await dialog.Locator("[type=password]").PressSequentiallyAsync("a typed password");
        await SaveAsync();
        Assert.Equal("a typed password", fake.LastPassword);

        Task EditAsync() => page.GetByRole(AriaRole.Button, new() { Name = "Edit li…" }).ClickAsync();

        async Task<string> SaveAsync()
        {
            await dialog.Locator("button.primary").ClickAsync();
            await Assertions.Expect(dialog).ToHaveCountAsync(0);
            return fake.Calls[^1];
        }
    }
}
