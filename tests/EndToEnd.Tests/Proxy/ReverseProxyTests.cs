using System.Collections.Concurrent;
using System.Net;
using System.Net.ServerSentEvents;
using System.Reflection;
using System.Text;
using System.Text.Json.Nodes;
using ClusterPortal.Tests.Support;
using Microsoft.Playwright;

namespace ClusterPortal.EndToEnd.Tests.Proxy;

/// <summary>The manual's nginx example, with a path prefix and round-robin, as each kind of client sees it.</summary>
[Collection(ProxyCollection.Name)]
[Trait("Retry", "allowed")]
[Trait("Suite", "extended")]
public sealed class ReverseProxyTests(TwoPortals portals) : IAsyncLifetime
{
    private static readonly string Cli =
        typeof(ReverseProxyTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(m => m.Key == "Cli").Value!;

    private readonly HttpClient _admin = portals.Client();

    public Task InitializeAsync()
    {
        _admin.DefaultRequestHeaders.Authorization = new("Bearer", portals.Token);
        return portals.ProxyToAsync(portals.Upstreams[0], portals.Upstreams[1]);
    }

    public Task DisposeAsync()
    {
        _admin.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task Redirects_links_and_streams_stay_on_the_public_URL()
    {
        using var stranger = portals.Client();
        stranger.DefaultRequestHeaders.Accept.Add(new("text/html"));
        using var root = await stranger.GetAsync("");
        Assert.Equal("/ha/sign-in?returnTo=%2F", root.Headers.Location?.OriginalString);
        Assert.True(root.Headers.Contains("Strict-Transport-Security"));
        Assert.StartsWith(portals.Url + "/sign-in?once=", await LinkAsync());
        Assert.StartsWith(portals.Url + "/sign-in?once=",
            await Child.RunAsync(0, portals.Server("admin-link", "--DataDirectory", portals.In(""))));

        Assert.Equal("/ha/api/v1/clusters/rest", (await CreateAsync("rest")).OriginalString);
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var watch = SseParser.Create(await _admin.GetStreamAsync("api/v1/clusters/rest/watch?since=0", deadline.Token));
        Assert.Equal(["0", "1"], await watch.EnumerateAsync(deadline.Token).Take(2).Select(e => e.EventId).ToListAsync(deadline.Token));
        var log = await File.ReadAllTextAsync(portals.In("front.log"));
        Assert.All(portals.Upstreams, upstream => Assert.Contains(upstream + " ", log));
    }

    [Fact]
    public async Task An_agent_and_the_command_line_trust_the_private_CA()
    {
        await CreateAsync("node");
        using var answer = await _admin.PostAsJsonAsync("api/v1/enrollment-tokens", new { cluster = "node", node = "one" });
        var created = (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!;
        Assert.Contains($"--portal {portals.Url} --node one", (string?)created["command"]);
        Assert.StartsWith("#!/bin/sh", await _admin.GetStringAsync("install/node.sh"));

        var (state, ca) = (portals.In("state"), portals.In("copy.pem"));
        string[] enroll =
            [TwoPortals.Agent, "enroll", "--portal", portals.Url, "--node", "one", "--token", (string)created["secret"]!, "--state-dir", state];
        var refusal = await Child.RunAsync(1, enroll);
        Assert.Contains(TwoPortals.Issuer, refusal);
        Assert.Contains("--ca-file", refusal);
        File.Copy(portals.In("ca.pem"), ca);
        await Child.RunAsync(0, [.. enroll, "--ca-file", ca]);
        File.Delete(ca);

        using var agent = portals.RunAgent(state);
        foreach (var upstream in portals.Upstreams)
        {
            using var direct = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            direct.DefaultRequestHeaders.Authorization = _admin.DefaultRequestHeaders.Authorization;
            await Demonstration.UntilAsync(() => direct.GetFromJsonAsync<JsonNode>($"http://{upstream}/api/v1/clusters/node/status"),
                status => (long?)status!["nodes"]![0]!["report"]?["revisionNumber"] == 1, $"{upstream} shows the agent", seconds: 120);
        }

        string[] cli = ["env", "XDG_CONFIG_HOME=" + portals.In("home"), "dotnet", Cli];
        string[] login = [.. cli, "login", portals.Url, "--token-file", portals.In("token")];
        Assert.Contains(TwoPortals.Issuer, await Child.RunAsync(3, login));
        await Child.RunAsync(0, [.. login, "--ca-file", portals.In("ca.pem")]);
        using var follow = new Child([.. cli, "events", "node", "--follow"]);
        await follow.SaysAsync("agent-started");
        await Child.RunAsync(0, TwoPortals.Agent, "standby", "--state-dir", state);
        await follow.SaysAsync("standby");
    }

    [Fact]
    public async Task A_browser_stays_under_the_prefix_and_survives_the_loss_of_its_portal()
    {
        await CreateAsync("page");
        await using var session = await BrowserSession.StartAsync(new Uri(portals.Url), portals.In(""), new(ColorScheme.Light, "en", 1280));
        var (page, wrong) = (session.Page, new ConcurrentQueue<string>());
        page.Response += (_, response) =>
        {
            if (response.Status >= 400 || !response.Url.StartsWith(portals.Url + "/", StringComparison.Ordinal))
                wrong.Enqueue($"{response.Status} {response.Url}");
        };
        await page.GotoAsync(await LinkAsync());
        await page.Locator("form[action='account/once'] button").ClickAsync();
        await page.WaitForSelectorAsync("main[data-interactive]");
        await page.Locator("h2 a", new() { HasText = "page" }).ClickAsync();
        await Assertions.Expect(page).ToHaveURLAsync(portals.Url + "/clusters/page/map");
        await page.Locator("[popovertarget=account]").ClickAsync();
        await page.Locator("a[lang='zh-Hans'][href*='clusters']").ClickAsync();
        await page.WaitForSelectorAsync("html[lang='zh-Hans'] main[data-interactive]");
        Assert.Equal(portals.Url + "/clusters/page/map", page.Url);
        Assert.All(await page.EvaluateAsync<string[]>("[...document.querySelectorAll('a[href], form[action]')].map(e => e.href ?? e.action)"),
            link => Assert.StartsWith(portals.Url + "/", link));
        Assert.All(await page.Context.CookiesAsync(), cookie => Assert.Equal((true, "/ha"), (cookie.Secure, cookie.Path)));

        await page.GotoAsync(portals.Url + "/swagger");
        await Assertions.Expect(page.Locator(".servers select")).ToHaveValueAsync("/ha");
        await page.Locator(".opblock-tag[data-tag='Access']").ClickAsync();
        var write = page.Locator(".opblock-post:has([data-path='/api/v1/sign-in-links'])");
        await write.Locator(".opblock-summary-control").ClickAsync();
        await write.Locator(".try-out__btn").ClickAsync();
        await write.Locator("textarea").FillAsync("{}");
        await write.Locator(".execute").ClickAsync();
        await Assertions.Expect(write.Locator(".live-responses-table")).ToContainTextAsync("sign-in?once=");
        Assert.Empty(wrong);

        await portals.ProxyToAsync(portals.Upstreams[0], portals.Upstreams[0]);
        await session.OpenAsync("/ha/");
        await portals.ProxyToAsync(portals.Upstreams[1], portals.Upstreams[1]);
        await CreateAsync("later");
        await page.WaitForSelectorAsync("main[data-interactive] h2 a:text-is('later')");

        await page.Locator("[popovertarget=account]").ClickAsync();
        await page.Locator("form[action='account/sign-out'] button").ClickAsync();
        // The open page may notice the end of its session first, and then adds its own address as returnTo.
        await page.WaitForURLAsync(url => url.Split('?')[0] == portals.Url + "/sign-in");
    }

    private async Task<string> LinkAsync()
    {
        using var answer = await _admin.PostAsJsonAsync("api/v1/sign-in-links", new { });
        return (string)(await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!["url"]!;
    }

    private async Task<Uri> CreateAsync(string cluster)
    {
        using var topology = new StringContent($$"""
            name: {{cluster}}
            paths: [{ name: lan, kind: unicast }]
            nodes: [{ name: one, roles: [director], addresses: [{ path: lan, address: 192.0.2.11 }] }]
            """, Encoding.UTF8, "application/yaml");
        using var answer = await _admin.PostAsync("api/v1/clusters", topology);
        Assert.True(answer.StatusCode == HttpStatusCode.Created, await answer.Content.ReadAsStringAsync());
        return answer.Headers.Location!;
    }
}
