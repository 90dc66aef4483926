using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>The pages and dialogs that change a topology.</summary>
public static class EditingStops
{
    private const string Pair = "/clusters/web-pair/";

    public static readonly IReadOnlyList<Stop> All =
    [
        new("topology", Pair + "topology?part=virtualServices/http", page => Expect(Line(page, "name: http")).ToBeInViewportAsync()),
        new("topology-many", "/clusters/shops/topology", EditExcerptAsync),
        new("topology-plan", Pair + "topology", PlanAsync),
        new("yaml", Pair + "topology", MistypeAsync),
        new("settings", Pair + "settings"),
        new("revisions", Pair + "revisions"),
        new("revision", Pair + "revisions/11", page => Line(page, "name: web-pair").WaitForAsync()),
        new("revision-export", Pair + "revisions/11", page => page.Locator("#document .tabs button").Last.ClickAsync()),
        new("rollback", Pair + "revisions/11", RollBackAsync),
        new("add-service", Pair + "topology", AddServiceAsync),
        new("add-vip", Pair + "topology", MistypeVipAsync),
        new("add-node", Pair + "topology", page => OpenAsync(page, "add-node")),
        new("edit-timing", Pair + "settings", page => UnfoldAsync(page, "edit-timing", ".settings")),
        new("add-server", Pair + "services/http", page => OpenAsync(page, "add-servers")),
        new("edit-service", Pair + "services/http", page => UnfoldAsync(page, "edit-virtualServices", ".settings")),
        new("duplicate-service", Pair + "services/http", page => OpenAsync(page, "duplicate-service")),
        new("edit-check", Pair + "services/http", page => OpenAsync(page, "edit-check")),
        new("edit-server", Pair + "services/http", page => OpenAsync(page, "edit-realServers")),
        new("add-resource", Pair + "groups", page => OpenAsync(page, "add-resource")),
        new("edit-group", Pair + "groups", page => OpenAsync(page, "edit-groups")),
        new("edit-node", Pair + "nodes", page => OpenAsync(page, "edit-nodes")),
        new("stop-group", Pair + "groups", page => UnfoldAsync(page, "stop-groups", ".cli")),
    ];

    private static ILocator Line(IPage page, string text) => page.Locator(".cm-line", new() { HasText = text });

    private static ILocator Field(IPage page, string name) => page.Locator($"dialog[open] [name='{name}']");

    /// <summary>Presses the button of a task, after opening its menu if it is in one.</summary>
    private static async Task OpenAsync(IPage page, string task)
    {
        var button = page.Locator($"[data-task={task}]").Last;
        if (await button.EvaluateAsync<string?>("button => button.closest('[popover]')?.id") is { } menu)
            await page.Locator($"[popovertarget='{menu}']").ClickAsync();
        await button.ClickAsync();
        await page.Locator("dialog[open]").WaitForAsync();
    }

    private static async Task UnfoldAsync(IPage page, string task, string fold)
    {
        await OpenAsync(page, task);
        await page.Locator($"dialog[open] {fold} > summary").ClickAsync();
    }

    /// <summary>Ends an answer in each of the three ways: by a click elsewhere, by Enter, and by the preview button.</summary>
    private static async Task AddServiceAsync(IPage page)
    {
        await OpenAsync(page, "add-service");
        await Field(page, "port").PressSequentiallyAsync("8443");
        await page.Locator(".offered button").First.ClickAsync();
        await Field(page, "realServers").FillAsync("192.168.2.21\n192.168.2.22");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".picked button")).ToHaveCountAsync(3);
        await Expect(Field(page, "realServers")).ToBeEmptyAsync();
        await Field(page, "check/type").SelectOptionAsync("https");
        await Field(page, "check/request").FillAsync("/health");
        await page.Locator("dialog[open] button.preview").ClickAsync();
        await Expect(page.Locator("dialog[open] .cli pre")).ToContainTextAsync("/health");
        await Expect(Field(page, "check/request")).ToBeFocusedAsync();
    }

    /// <summary>A dialog that was left by Escape or by its button opens empty again.</summary>
    private static async Task MistypeVipAsync(IPage page)
    {
        await OpenAsync(page, "add-vip");
        await Field(page, "address").FillAsync("192.168.2.1");
        await page.Keyboard.PressAsync("Escape");
        await OpenAsync(page, "add-vip");
        await Expect(Field(page, "address")).ToBeEmptyAsync();
        await Field(page, "address").FillAsync("192.168.2.100");
        await page.Keyboard.PressAsync("Enter");
        await page.Locator("dialog[open] button.apply").ClickAsync();
        await Expect(page.Locator("dialog.task")).ToHaveCountAsync(0);
        await OpenAsync(page, "add-vip");
        await Field(page, "address").FillAsync("192.168.2");
        await page.Keyboard.PressAsync("Tab");
        await page.Locator("dialog[open] .field-error").WaitForAsync();
    }

    private static async Task EditExcerptAsync(IPage page)
    {
        await page.Locator("main input[type=search]").FillAsync("shop-421");
        await Expect(page.Locator("[data-task=edit-excerpt]")).ToHaveCountAsync(1);
        await OpenAsync(page, "edit-excerpt");
    }

    private static async Task RollBackAsync(IPage page)
    {
        await page.Locator("main header button:has(.icon-history)").ClickAsync();
        await page.Locator("dialog[open] #plan").WaitForAsync();
    }

    private static async Task AddLineAsync(IPage page, string line)
    {
        await Line(page, "name: web-pair").ClickAsync();
        await page.Keyboard.PressAsync("End");
        await page.Keyboard.InsertTextAsync("\n" + line);
    }

    private static async Task MistypeAsync(IPage page)
    {
        await AddLineAsync(page, "safety: quick");
        await page.Locator(".cm-lintRange-error", new() { HasText = "quick" }).WaitForAsync();
    }

    private static async Task PlanAsync(IPage page)
    {
        await AddLineAsync(page, "description: The shop");
        await page.Locator(".unsaved button.preview").ClickAsync();
        await Expect(page.Locator("#plan .impacts")).ToBeInViewportAsync();
    }
}
