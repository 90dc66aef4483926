using ClusterPortal.EndToEnd.Tests.Look;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace ClusterPortal.EndToEnd.Tests;

/// <summary>A page says "live" only while it is connected.</summary>
public sealed class ConnectionTests : IAsyncLifetime
{
    private const string Cluster = "/clusters/web-pair";
    private const string Indicator = "[data-connection]:visible";
    private const string SnapshotBanner = "#blazor-error-ui";
    private const string RetryBanner = "#components-reconnect-modal";

    private SamplePortal _portal = null!;
    private BrowserSession _session = null!;
    private volatile IWebSocketRoute? _socket;
    private volatile bool _isCut;

    private IPage Page => _session.Page;

    public async Task InitializeAsync()
    {
        _portal = await SamplePortal.StartAsync();
        _session = await BrowserSession.StartAsync(
            _portal.Address, Path.Combine(AppContext.BaseDirectory, "look"), new View(ColorScheme.Light, "en", 1280));
    }

    public async Task DisposeAsync()
    {
        await _session.DisposeAsync();
        await _portal.DisposeAsync();
    }

    [Fact]
    public async Task A_page_that_never_connects_is_a_snapshot()
    {
        var browser = Page.Context.Browser!;
        var withoutJavaScript = await browser.NewPageAsync(new() { JavaScriptEnabled = false, Locale = "zh-Hans" });
        var withoutSocket = await browser.NewPageAsync(new() { Locale = "en" });
        await withoutSocket.RouteWebSocketAsync(_ => true, socket => _ = socket.CloseAsync());
        await Page.RouteAsync("**/blazor.web*.js", route => route.FulfillAsync(new() { Status = 404 }));

        await Task.WhenAll(OpenAsync(Page, "snapshot"), OpenAsync(withoutSocket, "snapshot"), OpenAsync(withoutJavaScript, "快照"));
        await _session.PictureAsync("snapshot", fullPage: false);

        async Task OpenAsync(IPage page, string word)
        {
            await page.GotoAsync(new Uri(_portal.Address, Cluster).ToString());
            await ExpectSnapshotAsync(page, SnapshotBanner, word);
            await Expect(page.Locator(SnapshotBanner)).ToContainTextAsync(word);
        }
    }

    [Fact]
    public async Task A_page_that_is_still_loading_shows_no_warning()
    {
        // The delay is a CSS animation. With its clock stopped, the speed of the machine does not matter.
        await using var devTools = await Page.Context.NewCDPSessionAsync(Page);
        await devTools.SendAsync("Animation.enable");
        await devTools.SendAsync("Animation.setPlaybackRate", new(StringComparer.Ordinal) { ["playbackRate"] = 0 });
        await Page.RouteWebSocketAsync(_ => true, _ => { });
        await Page.GotoAsync(new Uri(_portal.Address, Cluster).ToString());

        await ExpectNoWarningAsync("snapshot of");
        Assert.Equal(0, await Page.Locator(SnapshotBanner).EvaluateAsync<int>("banner => banner.offsetHeight"));
    }

    [Fact]
    public async Task A_page_is_a_snapshot_while_its_connection_is_closed_or_silent_and_after_its_circuit_has_failed()
    {
        await Page.Clock.InstallAsync();
        await Page.RouteWebSocketAsync(_ => true, Relay);
        await _session.OpenAsync(Cluster);
        await ExpectNoWarningAsync("Live");

        await LoseAndRegainAsync(() => _socket!.CloseAsync());
        await LoseAndRegainAsync(() => Page.Clock.FastForwardAsync(20_000));

        // The portal's last message on a circuit with an unhandled exception, in MessagePack: JS.Error("x").
        _socket!.Send([16, 0x95, 1, 0x80, 0xc0, 0xa8, .. "JS.Error"u8, 0x91, 0xa1, (byte)'x']);
        await ExpectSnapshotAsync(Page, SnapshotBanner, "snapshot of");
    }

    [Fact]
    public async Task An_unattended_page_reloads_when_its_access_has_ended_but_not_while_the_portal_is_down()
    {
        var status = 503;
        await Page.Clock.InstallAsync();
        await Page.RouteAsync("**/api/v1/me", route => route.FulfillAsync(new() { Status = status }));
        await _session.OpenAsync(Cluster);
        await Page.EvaluateAsync("document.body.dataset.first = 'true'");

        await Page.RunAndWaitForResponseAsync(() => Page.Clock.FastForwardAsync(60_000), "**/api/v1/me");
        await Expect(Page.Locator("body[data-first]")).ToHaveCountAsync(1);
        status = 401;
        await Page.Clock.FastForwardAsync(60_000);
        await Expect(Page.Locator("body[data-first]")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task A_dialog_is_disabled_without_the_portal_and_says_so()
    {
        await Page.RouteWebSocketAsync(_ => true, Relay);
        await _session.OpenAsync(Cluster + "/nodes");
        await Page.Locator("[data-task=add-node]").ClickAsync();
        var dialog = Page.Locator("dialog[open]");
        await Expect(dialog.Locator("button.apply")).ToBeVisibleAsync();
        await Expect(dialog.Locator(".offline")).ToBeHiddenAsync();

        _isCut = true;
        await _socket!.CloseAsync();

        await Expect(dialog.Locator(".offline")).ToBeVisibleAsync();
        await Expect(dialog.GetByRole(AriaRole.Button, new() { Name = "Cancel" })).ToHaveCSSAsync("pointer-events", "none");
    }

    private static async Task ExpectSnapshotAsync(IPage page, string banner, string text)
    {
        await Expect(page.Locator(banner)).ToBeVisibleAsync();
        await Expect(page.Locator(Indicator)).ToContainTextAsync(text);
        await Expect(page.Locator("main")).ToHaveCSSAsync("filter", "grayscale(1)");
    }

    private async Task ExpectNoWarningAsync(string text)
    {
        await Expect(Page.Locator(Indicator)).ToContainTextAsync(text);
        await Expect(Page.Locator(SnapshotBanner)).ToBeHiddenAsync();
        await Expect(Page.Locator(RetryBanner)).ToBeHiddenAsync();
        await Expect(Page.Locator("main")).ToHaveCSSAsync("filter", "none");
    }

    private async Task LoseAndRegainAsync(Func<Task> lose)
    {
        _isCut = true;
        await lose();
        await ExpectSnapshotAsync(Page, RetryBanner + ".components-reconnect-retrying", "snapshot of");
        await Expect(Page.Locator(SnapshotBanner)).ToBeHiddenAsync();
        await _session.PictureAsync("connection-lost", fullPage: false);
        _isCut = false;
        await ExpectNoWarningAsync("Live");
    }

    private void Relay(IWebSocketRoute socket)
    {
        if (_isCut)
        {
            _ = socket.CloseAsync();
            return;
        }

        _socket = socket;
        socket.ConnectToServer().OnMessage(frame =>
        {
            if (!_isCut)
                socket.Send(frame.Binary!);
        });
    }
}
