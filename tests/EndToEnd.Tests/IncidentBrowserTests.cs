using System.Globalization;
using System.Net.Http.Json;
using System.Text;
using System.Text.RegularExpressions;
using ClusterPortal.Benchmarks.Dashboard;
using ClusterPortal.Benchmarks.Failover;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using ClusterPortal.Tests.Support;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace ClusterPortal.EndToEnd.Tests;

/// <summary>What the first screen says of a fault, and what the report says a month later, with a real portal and real agents.</summary>
[Collection(nameof(IncidentBrowserTests))]
[CollectionDefinition(nameof(IncidentBrowserTests), DisableParallelization = true)]
public sealed class IncidentBrowserTests : IAsyncLifetime, IDisposable
{
    private const string Cluster = "/clusters/shop/";
    private const string Vip = "192.168.2.254";

    private static readonly string[] Nodes = [Lab.Master, Lab.Backup, "web1", "web2"];

    private readonly Demonstration _demo = new() { IsEmpty = true };
    private BrowserSession _session = null!;

    private IPage Page => _session.Page;

    private ILocator Headline => Page.Locator(".verdict");

    public async Task InitializeAsync()
    {
        await _demo.InitializeAsync();
        _session = await BrowserSession.StartAsync(_demo.Address, _demo.Repository);
        await Page.GotoAsync(_demo.SignInLink);
        await Page.Locator("form[action='account/once'] button").ClickAsync();
        await Page.WaitForSelectorAsync("main[data-interactive]");
    }

    public async Task DisposeAsync()
    {
        await _session.PictureAsync("incident-last");
        await _session.DisposeAsync();
        await _demo.DisposeAsync();
    }

    public void Dispose() => _demo.Dispose();

    [Fact]
    public async Task The_first_screen_quotes_a_broken_Apache_with_file_and_line()
    {
        var apache = await DemoApache.WriteAsync(_demo.Folder);
        await RunAsync(Shop(apache.Resource));
        var owner = (await Page.Locator(".path .nodes .active a").TextContentAsync())!;

        var line = await apache.AddTypoAsync("DocumentRot /srv");
        await _demo.Lab.DemoAsync(CancellationToken.None, "run", owner, "sh", "-c", apache.EndCommand(owner));

        // No node can start it any more. The cause must outlast the attempts, which end in an outage.
        var words = $"Syntax error on line {line} of {apache.ConfigurationFile}";
        await Expect(Page.Locator(".verdict.bad .says > p[role=status]")).ToContainTextAsync(words);
        await Demonstration.UntilAsync(StatusAsync, status => status.Nodes.Count(HasFailed) == 2, "it has failed on both nodes");
        await _session.OpenAsync(Cluster);
        await Expect(Headline).ToContainTextAsync(words);
        await Expect(Headline).ToContainTextAsync("Invalid command 'DocumentRot'");
        await Expect(Headline).ToBeInViewportAsync(new() { Ratio = 1 });
        await Expect(Page).ToHaveTitleAsync(new Regex("^⚠", RegexOptions.None, TimeSpan.FromSeconds(1)));
        await _session.PictureAsync("broken-apache", fullPage: false);
    }

    [Fact]
    public async Task A_new_service_never_shows_as_an_outage()
    {
        var http = new VirtualService
        {
            Name = "http",
            Address = Vip,
            Port = 80,
            RealServers = [new() { Address = "192.168.2.253" }],
        };
        await RunAsync(Shop(new DirectorResource { Name = "table" }) with { VirtualServices = [http] });
        await Page.EvaluateAsync(
            """
            () => {
              window.outages = new Set();
              new MutationObserver(() => document.querySelectorAll('.verdict.bad').forEach(one => outages.add(one.textContent)))
                .observe(document.body, { subtree: true, childList: true, attributes: true });
            }
            """);

        await Page.GetByRole(AriaRole.Button, new() { Name = "Add a service…" }).ClickAsync();
        await Page.Locator("dialog[open] [name=port]").FillAsync("8080");
        await Page.Locator("dialog[open] [name=realServers]").FillAsync("web1");
        await Page.Keyboard.PressAsync("Enter");
        await Page.Locator("dialog[open] button.apply").ClickAsync();
        await _demo.AnswersComeFromAsync("web1", port: 8080);
        await Expect(Page.Locator(".operation.good")).ToBeVisibleAsync();

        Assert.Empty(await Page.EvaluateAsync<string[]>("[...outages]"));
    }

    [Fact]
    public async Task Last_month_is_reported_without_its_neighbours()
    {
        const int OnePercentOfDay = 864;
        var today = DateOnly.FromDateTime(DateTime.UtcNow);
        var thisMonth = new DateOnly(today.Year, today.Month, 1);
        var lastMonth = thisMonth.AddMonths(-1);
        var days = thisMonth.DayNumber - lastMonth.DayNumber;
        await CreateAsync(Shop(new DirectorResource { Name = "table" }));
        var past = new PastAvailability(Path.Combine(_demo.Folder, "portal"), "group:web");
        await past.AddAsync(lastMonth.AddMonths(-1), lastMonth, 5 * OnePercentOfDay);
        await past.AddAsync(lastMonth, thisMonth, OnePercentOfDay);
        await past.AddAsync(thisMonth, today, 5 * OnePercentOfDay);

        await _session.OpenAsync(Cluster + "incidents");
        await Page.GetByRole(AriaRole.Button, new() { Name = "Last month" }).ClickAsync();

        await Expect(Figure("Availability")).ToHaveTextAsync("99 %");
        await Expect(Figure("Incidents")).ToHaveTextAsync($"{days}");
        await _session.PictureAsync("last-month");
        var download = await Page.RunAndWaitForDownloadAsync(() => Page.Locator("#availability button[aria-label$=CSV]").ClickAsync());
        var rows = (await File.ReadAllLinesAsync(await download.PathAsync())).Select(row => row.Split(',')).ToList();
        var outageMs = Array.IndexOf(rows[0], "\"outage_ms\"");
        Assert.Equal(Enumerable.Repeat($"{OnePercentOfDay * 1_000}", days), rows.Skip(1).Select(row => row[outageMs]));
        var firstDay = rows[1][Array.IndexOf(rows[0], "\"from_local\"")];
        Assert.Equal(lastMonth.ToString("O", CultureInfo.InvariantCulture) + " 00:00:00", firstDay);
    }

    private static bool HasFailed(NodeStatus node) => node.Report?.Groups is [{ State: GroupState.Failed }];

    /// <summary>The group runs on the two directors. The web servers vote.</summary>
    private static ClusterTopology Shop(Resource resource) => new()
    {
        Name = "shop",
        Timing = new() { KeepaliveMs = 400, WarntimeMs = 1_500, DeadtimeMs = 4_000, InitdeadMs = 4_000 },
        Paths = [new() { Name = "lan", Kind = PathKind.Unicast }],
        Nodes =
        [
            .. Nodes.Select((name, i) => new Node
            {
                Name = name,
                Roles = [i < 2 ? NodeRole.Director : NodeRole.RealServer],
                Addresses = [new("lan", $"192.168.2.{250 + i}")],
            }),
        ],
        Groups =
        [
            new()
            {
                Name = "web",
                Resources = [new IpResource { Name = "vip", Address = Vip }, resource],
                Preferences = [new(Lab.Master, 100), new(Lab.Backup, 50)],
                PreferredOnly = true,
                Takeover = TakeoverPolicy.Timeout,
            },
        ],
    };

    private ILocator Figure(string name) => Page.Locator($".figure:has(> small:text-is('{name}')) strong");

    private async Task<ClusterStatus> StatusAsync() => (await _demo.Api.GetFromJsonAsync<ClusterStatus>("clusters/shop/status"))!;

    private async Task CreateAsync(ClusterTopology topology)
    {
        using var document = new StringContent(CanonicalJson.Write(topology), Encoding.UTF8, "application/json");
        using var answer = await _demo.Api.PostAsync("clusters", document);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>Returns with the Status page of a healthy cluster open.</summary>
    private async Task RunAsync(ClusterTopology topology)
    {
        await CreateAsync(topology);
        var agent = Path.Combine(_demo.Repository, "out", "demo-agent", "clusterportal-agent");
        foreach (var node in Nodes)
        {
            using var answer = await _demo.Api.PostAsJsonAsync("enrollment-tokens", new { cluster = topology.Name, node });
            var token = (await answer.Content.ReadFromJsonAsync<CreatedEnrollmentToken>())!.Secret;
            var state = Directory.CreateDirectory(Path.Combine(_demo.Folder, "nodes", node)).FullName;
            await Child.RunAsync(0, agent, "enroll", "--portal", $"unix:{_demo.Folder}/run/portal.sock", "--token", token, "--node", node,
                "--state-dir", state);
        }

        File.Delete(Path.Combine(_demo.Folder, "hold-agents"));
        await _session.OpenAsync(Cluster);
        await Expect(Page.Locator(".verdict.good")).ToContainTextAsync("Quorum 4 of 4 votes");
    }
}
