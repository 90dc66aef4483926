using ClusterPortal.EndToEnd.Tests.Look;
using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests;

/// <summary>The distribution's Chromium, signed in or not, on one page.</summary>
public sealed class BrowserSession : IAsyncDisposable
{
    /// <summary>The headless shell renders pages as Chromium does, but spends no CPU time on a window, tabs and an address bar.</summary>
    private const string Program = "/usr/bin/chromium-headless-shell";

    private static readonly string[] Arguments =
    [
        "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
        "--font-render-hinting=none",
    ];

    private readonly IPlaywright _playwright;
    private readonly IBrowser _browser;
    private readonly Uri _portal;
    private readonly string _pictures;

    private BrowserSession(IPlaywright playwright, IBrowser browser, IPage page, Uri portal, string pictures)
    {
        _playwright = playwright;
        _browser = browser;
        Page = page;
        _portal = portal;
        _pictures = pictures;
    }

    public IPage Page { get; }

    public static Task<BrowserSession> StartAsync(Uri portal, string repository) =>
        StartAsync(portal, Directory.CreateDirectory(Path.Combine(repository, "TestResults", "screenshots")).FullName, new View(ColorScheme.Light, "en", 1280));

    /// <param name="pictures">The folder that pictures are written to.</param>
    public static async Task<BrowserSession> StartAsync(Uri portal, string pictures, View view)
    {
        var playwright = await Playwright.CreateAsync();
        var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = Program, Args = Arguments });
        var context = await browser.NewContextAsync(new()
        {
            ViewportSize = new() { Width = view.Width, Height = 900 },
            Locale = view.Culture,
            ColorScheme = view.Scheme,
            ReducedMotion = ReducedMotion.Reduce,
            IgnoreHTTPSErrors = true, // the tests' private CA is not in Chromium's store
        });
        context.SetDefaultTimeout(60_000);
        Assertions.SetDefaultExpectTimeout(60_000);
        return new BrowserSession(playwright, browser, await context.NewPageAsync(), portal, pictures);
    }

    /// <summary>Waits for the circuit: a click on the prerendered page is lost.</summary>
    public async Task OpenAsync(string path)
    {
        await Page.GotoAsync(new Uri(_portal, path).ToString());
        await Page.WaitForSelectorAsync("main[data-interactive], form[action='account/sign-in']");
    }

    public Task PictureAsync(string name, bool fullPage = true) => Page.ScreenshotAsync(new() { Path = Path.Combine(_pictures, name + ".png"), FullPage = fullPage });

    /// <summary>What axe finds serious or critical on the page as it is, in words.</summary>
    public async Task<IReadOnlyList<string>> SeriousAsync(string name)
    {
        var result = await Page.RunAxe();
        return [.. result.Violations.Where(v => v.Impact is "serious" or "critical").Select(v => $"{name}: {v.Id}: {v.Help}: {Places(v)}")];
    }

    public async ValueTask DisposeAsync()
    {
        await _browser.DisposeAsync();
        _playwright.Dispose();
    }

    private static string Places(AxeResultItem item) => string.Join(" | ", item.Nodes.Take(3).Select(n => n.Html[..Math.Min(160, n.Html.Length)]));
}
