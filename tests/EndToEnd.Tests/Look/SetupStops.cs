using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests.Look;

/// <summary>The pages that set up a cluster and its alerts, and its incidents.</summary>
public static class SetupStops
{
    private const string Pair = "/clusters/web-pair/";

    public static readonly IReadOnlyList<Stop> All =
    [
        new("map-new", "/clusters/fresh/map", page => page.Locator(".enrol button").First.ClickAsync()),
        new("alerting", Pair + "alerting"),
        new("alerts", "/alerts"),
        new("new", "/new"),
        new("new-lvs", "/new", FillLvsAsync),
        new("new-database", "/new", page => ChooseRecipeAsync(page, "Database")),
        new("watch", "/watch", CreateCommandAsync),
        new("adopt", "/adopt"),
        new("import", "/import"),
        new("import-report", "/import", PreviewAsync),
        new("incidents", Pair + "incidents", ExportAsync),
        new("incidents-none", "/clusters/fresh/incidents", ChooseDatesAsync),
        new("mail", "/mail", TestMailAsync),
    ];

    private static async Task ChooseRecipeAsync(IPage page, string recipe)
    {
        await page.Locator($"button[name={recipe}]").ClickAsync();
        await page.Locator(".machines").WaitForAsync();
    }

    private static async Task FillLvsAsync(IPage page)
    {
        await ChooseRecipeAsync(page, "Lvs");
        await page.Locator("[name=Name]").FillAsync("shop");
        await page.Locator("[name=Vip]").FillAsync("192.0.2.100");
        string[] cells = ["lb1", "192.0.2.11", "lb2", "192.0.2.12", "web1", "192.0.2.21", "web2", "192.0.2.22"];
        foreach (var (i, text) in cells.Index())
            await page.Locator(".machines input").Nth(i).FillAsync(text);
        await page.Locator(".machines select").First.SelectOptionAsync("HostAndServer");
        await page.Locator("[name=SecondPath]").SelectOptionAsync("Link");
        await page.Locator("[name=Link]").WaitForAsync();
        await page.Locator(".risk input").CheckAsync();
        await Assertions.Expect(page.Locator(".review button.primary")).ToBeEnabledAsync();
    }

    private static async Task PreviewAsync(IPage page)
    {
        await page.Locator("input[type=file]:enabled").SetInputFilesAsync(
        [
            new FilePayload { Name = "ha.cf", MimeType = "text/plain", Buffer = [.. "bcast eth0\nkeepalive 2\ndeadtime 30\nnode a b\n"u8] },
            new FilePayload { Name = "haresources", MimeType = "text/plain", Buffer = [.. "a 192.0.2.100\n"u8] },
        ]);
        await page.Locator(".chosen li").Nth(1).WaitForAsync();
        await page.Locator(".files .fields input").FillAsync("shop");
        await page.Locator(".files .fields button").ClickAsync();
        await page.Locator("#result").WaitForAsync();
    }

    /// <summary>The byte order mark, which Excel needs for Chinese, must survive the way through the browser.</summary>
    private static async Task ExportAsync(IPage page)
    {
        var download = await page.RunAndWaitForDownloadAsync(() => page.Locator("#incidents button[aria-label$=CSV]").ClickAsync());
        var file = await File.ReadAllBytesAsync(await download.PathAsync());
        Assert.True(file.AsSpan().StartsWith("\uFEFF\"started\""u8), "The export begins with a byte order mark and its header.");
    }

    private static async Task ChooseDatesAsync(IPage page)
    {
        await page.Locator("main .top .tabs").First.Locator("button").Last.ClickAsync();
        await page.Locator("input[type=date]").First.WaitForAsync();
    }

    private static async Task TestMailAsync(IPage page)
    {
        await page.Locator("[name=host]").FillAsync("mail.example.net");
        await page.Locator("[name=from]").FillAsync("clusterportal@example.net");
        await page.Locator("[name=to]").FillAsync("ops@example.net");
        await page.Locator("#test button").ClickAsync();
        await page.Locator("#test .notice").WaitForAsync();
    }

    private static async Task CreateCommandAsync(IPage page)
    {
        await page.Locator("[name=cluster]").FillAsync("shop");
        await page.Locator("main button[type=submit]").ClickAsync();
        await page.Locator(".command pre").WaitForAsync();
    }
}
