using Microsoft.Playwright;

namespace ClusterPortal.Benchmarks.Dashboard;

/// <summary>What a person's browser sees, and when.</summary>
internal sealed class Browser : IAsyncDisposable
{
    private readonly IPlaywright _playwright;
    private readonly IBrowser _browser;
    private readonly Uri _portal;
    private readonly Cookie _cookie;

    private Browser(IPlaywright playwright, IBrowser browser, Uri portal, Cookie cookie) => (_playwright, _browser, _portal, _cookie) = (playwright, browser, portal, cookie);

    /// <param name="cookie">The signed-in person's, as name=value.</param>
    public static async Task<Browser> StartAsync(Uri portal, string cookie)
    {
        var playwright = await Playwright.CreateAsync();
        var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = "/usr/bin/chromium", Args = ["--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-background-networking", "--disable-component-update"] });
        var at = cookie.IndexOf('=', StringComparison.Ordinal);
        return new(playwright, browser, portal, new Cookie { Name = cookie[..at], Value = cookie[(at + 1)..], Url = portal.ToString() });
    }

    /// <summary>A page as somebody sees it who was never here, once it answers clicks.</summary>
    public async Task<IPage> OpenAsync(string path, string ready = "main[data-interactive]")
    {
        var context = await _browser.NewContextAsync(new() { ViewportSize = new() { Width = 1_280, Height = 900 } });
        await context.AddCookiesAsync([_cookie]);
        var page = await context.NewPageAsync();
        page.SetDefaultTimeout(120_000);
        await page.GotoAsync(new Uri(_portal, path).ToString());
        await page.WaitForSelectorAsync(ready);
        return page;
    }

    /// <summary>First paint, the moment from which it answers clicks, both in ms, and the bytes that came for it.</summary>
    public async Task<double[]> FirstSightAsync(string path)
    {
        var page = await OpenAsync(path);
        var seen = await page.EvaluateAsync<double[]>(
            """
            () => [
              performance.getEntriesByName('first-contentful-paint')[0]?.startTime ?? 0,
              performance.now(),
              [...performance.getEntriesByType('navigation'), ...performance.getEntriesByType('resource')].reduce((sum, e) => sum + e.transferSize, 0),
            ]
            """);
        await page.Context.CloseAsync();
        return seen;
    }

    /// <summary>From now on the page watches for a text; <see cref="SeenAsync"/> tells when it was drawn.</summary>
    public static Task WatchAsync(IPage page, string text) => page.EvaluateAsync(
        """
        text => {
          const main = document.getElementById('main');
          window.seen = new Promise(done => {
            const look = () => {
              if (!main.textContent.includes(text)) return;
              watch.disconnect();
              requestAnimationFrame(() => done(Date.now()));
            };
            const watch = new MutationObserver(look);
            watch.observe(main, { subtree: true, childList: true, characterData: true });
          });
        }
        """,
        text);

    /// <summary>In Unix milliseconds.</summary>
    public static Task<double> SeenAsync(IPage page) => page.EvaluateAsync<double>("() => window.seen");

    /// <summary>Scrolls the longest list from top to end in five seconds; how long each frame took, in ms.</summary>
    public static Task<double[]> ScrollAsync(IPage page) => page.EvaluateAsync<double[]>(
        """
        () => new Promise(done => {
          const list = [...document.querySelectorAll('.scroll')].sort((a, b) => b.scrollHeight - a.scrollHeight)[0];
          const began = performance.now(), frames = [];
          let last = began;
          const step = now => {
            frames.push(now - last);
            last = now;
            list.scrollTop = list.scrollHeight * (now - began) / 5000;
            if (now - began < 5000) requestAnimationFrame(step); else done(frames);
          };
          requestAnimationFrame(step);
        })
        """);

    public async ValueTask DisposeAsync()
    {
        await _browser.DisposeAsync();
        _playwright.Dispose();
    }
}
