using ClusterPortal.Client.Tests.Fakes;
using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>A page of the tour, in a state worth looking at.</summary>
/// <param name="Act">What a person does there first.</param>
public sealed record Stop(string Name, string Path, Func<IPage, Task>? Act = null)
{
    private const string Pair = "/clusters/web-pair/";

    public static readonly IReadOnlyList<Stop> All =
    [
        new("overview", "/"),
        new("overview-past", "/?at=2026-11-21T14:03:48Z"),
        new("find", "/", FindServerAsync),
        new("map-checked", "/clusters/proxy/map"),
        new("acknowledge", "/clusters/proxy/alerting", page => OpenDialogAsync(page, "main ul button")),
        new("map", Pair + "map"),
        new("problems", Pair + "map#problems", ReopenProblemsAsync),
        new("map-split", "/clusters/split/map"),
        new("map-large", "/clusters/large/map"),
        new("map-pair", "/clusters/pair/map"),
        new("map-watched", "/clusters/watched/map"),
        new("map-database", "/clusters/database/map"),
        new("map-nfs", "/clusters/intranet/map"),
        new("map-machines", "/clusters/kvm/map"),
        new("map-table", Pair + "map", page => page.Locator("#now .tabs button").Last.ClickAsync()),
        new("account", Pair + "map", OpenAccountAsync),
        new("sign-in", "/sign-in"),
        new("map-wide", "/clusters/wide/map", FitsOneScreenAsync),
        new("map-many", "/clusters/shops/map", FitsOneScreenAsync),
        new("map-anycast", "/clusters/anycast/map"),
        new("map-blind", "/clusters/blind/map"),
        new("portal-lost", Pair + "map", page => page.EvaluateAsync("document.getElementById('components-reconnect-modal').classList.add('components-reconnect-show')")),
        new("map-past", Pair + "map?at=2026-11-21T14:03:48Z"),
        new("groups", Pair + "groups"),
        new("groups-waiting", "/clusters/guarded/groups"),
        new("nodes", Pair + "nodes"),
        new("nodes-fenced", "/clusters/guarded/nodes"),
        new("node-services", "/clusters/guarded/nodes/lvs-master"),
        new("node", Pair + "nodes/lvs-backup"),
        new("node-silent", Pair + "nodes/lvs-master"),
        new("services-many", "/clusters/shops/services", WalkAsync),
        new("menu", "/clusters/split/groups", GoByMenuAsync),
        new("service", Pair + "services/http", page => page.Locator("canvas").WaitForAsync()),
        new("service-ipvsadm", Pair + "services/http", page => page.Locator("#servers .tabs button").Last.ClickAsync()),
        new("service-drain", Pair + "services/http", DrainSelectedAsync),
        new("patch-server", "/clusters/large/services/http", TakeServerOutAsync),
        new("service-large", "/clusters/large/services/http"),
        new("connectivity", "/clusters/split/connectivity"),
        new("drift", "/clusters/split/drift"),
        new("failover", Pair + "failover"),
        new("failover-compared", Pair + "failover", CompareAsync),
        new("failover-none", "/clusters/fresh/failover"),
        new("incident", Pair + $"incidents/{Samples.Story().StartedAt.ToUnixTimeMilliseconds()}"),
        new("incident-undo", Pair + "incidents", page => OpenDialogAsync(page, "#incidents .change button")),
        new("events", Pair + "events"),
        new("operations", Pair + "operations"),
        new("what-if", Pair + "what-if", page => page.Locator(".matrix button").First.ClickAsync()),
        new("drill", Pair + "what-if", page => page.Locator("main section:has(#drill) button").First.ClickAsync()),
        new("patch", "/clusters/calm/nodes/lvs-master", page => OpenDialogAsync(page, "main > header button.primary")),
        new("troubleshooting", "/help/troubleshooting/duplicate-address"),
        new("access", "/access"),
        new("access-probe", "/access?cluster=web-pair&kind=probe", EnrolProbeAsync),
        new("access-edit", "/access", page => OpenDialogAsync(page, "section:has(#users) td button")),
        new("password", "/password?result=wrong"),
        new("audit", "/audit"),
        new("help", "/help"),
        new("manual", "/manual/concepts"),
        new("search", "/manual/concepts", SearchManualAsync),
        new("manual-problem", "/manual/problems#left-over",
            page => Assertions.Expect(page.Locator("#left-over")).ToBeInViewportAsync()),
        new("manual-commands", "/manual/cli"),
        new("manual-images", "/manual/dashboard"),
        new("not-found", "/clusters/nowhere/map"),
        .. EditingStops.All,
        .. SetupStops.All,
    ];

    private static async Task OpenDialogAsync(IPage page, string button)
    {
        await page.Locator(button).First.ClickAsync();
        await page.Locator("dialog[open]").WaitForAsync();
    }

    private static async Task EnrolProbeAsync(IPage page)
    {
        await page.Locator("[aria-labelledby=enrolment] button.primary").ClickAsync();
        await page.Locator(".once").WaitForAsync();
    }

    private static async Task ReopenProblemsAsync(IPage page)
    {
        await page.Locator("#problem-sheet .close").ClickAsync();
        await Assertions.Expect(page.Locator("#problems")).ToBeHiddenAsync();
        await page.Locator(".verdict a.remedy").ClickAsync();
        await Assertions.Expect(page.Locator("#problems")).ToBeInViewportAsync();
    }

    private static async Task FitsOneScreenAsync(IPage page)
    {
        var excess = await page.EvaluateAsync<int>("() => innerWidth < 1440 ? 0 : document.documentElement.scrollHeight - innerHeight");
        if (excess > 0)
            await page.EvaluateAsync("excess => console.error(`Status is ${excess} px higher than the window`)", excess);
    }

    private static async Task DrainSelectedAsync(IPage page)
    {
        await page.Locator("#servers tbody input").Nth(1).CheckAsync();
        await OpenDialogAsync(page, "#servers > header > .actions > button:not(.primary)");
    }

    private static async Task TakeServerOutAsync(IPage page)
    {
        await page.Locator("#servers tbody [popovertarget]").First.ClickAsync();
        await OpenDialogAsync(page, "#servers tbody button[title*=out-of-service]");
    }

    private static async Task OpenAccountAsync(IPage page)
    {
        if (await page.Locator("button.menu").IsVisibleAsync())
            await page.Locator("button.menu").ClickAsync();
        await page.Locator("[popovertarget=account]").ClickAsync();
    }

    private static async Task FindServerAsync(IPage page)
    {
        await page.Keyboard.TypeAsync("/192.168.2.253");
        await Assertions.Expect(page.Locator("#search input")).ToHaveValueAsync("192.168.2.253");
        await Assertions.Expect(page.Locator("#search li").First).ToContainTextAsync("192.168.2.253");
    }

    /// <summary>With the keyboard alone.</summary>
    private static async Task SearchManualAsync(IPage page)
    {
        await page.Keyboard.TypeAsync("/heartbeat paths");
        await Assertions.Expect(page.Locator("main nav ol mark").Filter(new() { HasText = "heartbeat paths" }).First).ToBeVisibleAsync();
        // The hits of a part of the query may still be shown.
        await Assertions.Expect(page.Locator("main nav ol a").First).ToHaveAttributeAsync("href", "manual/quorum#heartbeat-paths");
        await page.Keyboard.PressAsync("ArrowDown");
        await Assertions.Expect(page.Locator("main nav ol a").First).ToBeFocusedAsync();
        await page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(page.Locator("#heartbeat-paths")).ToBeInViewportAsync();
        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(page.GetByRole(AriaRole.Searchbox)).ToBeFocusedAsync();
    }

    private static async Task CompareAsync(IPage page)
    {
        await page.Locator("section header select").SelectOptionAsync(new SelectOptionValue { Index = 2 });
        await page.Locator("#compare").WaitForAsync();
    }

    /// <summary>By the menu, which a phone folds away again on the next page; then it is left open.</summary>
    private static async Task GoByMenuAsync(IPage page)
    {
        var menu = page.Locator("button.menu");
        if (!await menu.IsVisibleAsync())
            return;
        await menu.ClickAsync();
        await page.Locator("nav [data-key=b]").ClickAsync();
        await page.Locator("button.menu[aria-expanded=false]").ClickAsync();
        await page.Locator("nav [data-key=b][aria-current]").WaitForAsync();
    }

    /// <summary>The keyboard goes on into rows that were not drawn before.</summary>
    private static async Task WalkAsync(IPage page)
    {
        for (var i = 0; i < 2_000; i++)
        {
            if (await page.EvaluateAsync<int>("() => Number(document.activeElement.closest('tr')?.getAttribute('aria-rowindex') ?? 0)") >= 60)
                return;
            await page.Keyboard.PressAsync("j");
        }

        throw new TimeoutException("j does not walk to row 60");
    }
}
