using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>The pages and dialogs that change a topology.</summary>
public static class EditingStops
{
    private const string Pair = "/clusters/web-pair/";

    public static readonly IReadOnlyList<Stop> All =
    [
        new("topology", Pair + "topology", ChooseNodeAsync),
        new("topology-many", "/clusters/shops/topology", ChooseServiceAsync),
        new("topology-plan", Pair + "topology", PlanAsync),
        new("yaml", Pair + "topology", TypeYamlAsync),
        new("settings", Pair + "settings"),
        new("revisions", Pair + "revisions"),
        new("revision", Pair + "revisions/11", page => page.Locator("#document + .actions button").Last.ClickAsync()),
        new("add-server", Pair + "services/http", page => OpenDialogAsync(page, plan: true)),
        new("add-resource", Pair + "groups", page => OpenDialogAsync(page, plan: false)),
        new("edit-node", Pair + "map", page => PressAsync(page, "#nodes", 2, ".part")),
        new("stop-group", Pair + "map", page => PressAsync(page, ".path", 3, ".cli")),
    ];

    private static async Task PressAsync(IPage page, string panel, int fromLast, string awaited)
    {
        await page.Locator(panel + " .more").First.ClickAsync();
        await page.Locator($":popover-open button:nth-last-child({fromLast})").ClickAsync();
        await page.Locator("dialog[open] " + awaited).First.WaitForAsync();
    }

    private static async Task OpenDialogAsync(IPage page, bool plan)
    {
        await page.Locator("button.add").First.ClickAsync();
        await page.Locator("dialog[open] .part").First.WaitForAsync();
        if (!plan)
            return;
        await page.Locator("dialog[open] button.primary").ClickAsync();
        await page.Locator("#plan").WaitForAsync();
    }

    private static async Task ChooseNodeAsync(IPage page)
    {
        await page.Locator(".outline .list button").First.ClickAsync();
        await page.Locator(".editor h3").WaitForAsync();
    }

    private static async Task ChooseServiceAsync(IPage page)
    {
        await page.Locator(".outline input").FillAsync("shop-42");
        await page.Locator(".outline .list button", new() { HasText = "shop-421" }).ClickAsync();
        await page.Locator(".editor h3").WaitForAsync();
    }

    private static async Task TypeYamlAsync(IPage page)
    {
        await page.Locator("main [role=group] button[aria-pressed]").Last.ClickAsync();
        await page.Locator(".cm-line", new() { HasText = "name: web-pair" }).ClickAsync();
        await page.Keyboard.PressAsync("End");
        await page.Keyboard.TypeAsync("\nsafety: quick");
        await page.Locator(".cm-lintRange-error", new() { HasText = "quick" }).WaitForAsync();
    }

    private static async Task PlanAsync(IPage page)
    {
        await ChooseNodeAsync(page);
        await page.Locator(".editor input.num").First.FillAsync("210");
        await page.Locator(".editor input.num").First.BlurAsync();
        await page.Locator(".unsaved button.primary").ClickAsync();
        await page.Locator("#plan").WaitForAsync();
    }
}
