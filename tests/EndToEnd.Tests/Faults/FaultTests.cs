using System.Text.Json.Nodes;
using ClusterPortal.Benchmarks.Failover;
using Microsoft.Playwright;
using Xunit.Abstractions;

namespace ClusterPortal.EndToEnd.Tests.Faults;

/// <summary>After each fault, repair and button, the dashboard agrees with the hosts' addresses and the client's requests.</summary>
[Collection(FaultCollection.Name)]
[Trait("Suite", "soak")]
public sealed class FaultTests(Demonstration demo, ITestOutputHelper log) : IAsyncLifetime
{
    private const int Patience = 90;

    private readonly List<Fault> _faults = [];
    private readonly Dictionary<string, IPage> _tabs = new(StringComparer.Ordinal);
    private BrowserSession _session = null!;
    private string _holder = Lab.Master;

    public static TheoryData<string> Verbs => new(Fault.Verbs);

    private IPage Page => _session.Page;

    private List<string> LostNodes => [.. Reality.Nodes.Where(node => _faults.Exists(f => f.LosesNode && f.Node == node))];

    public async Task InitializeAsync()
    {
        _session = await BrowserSession.StartAsync(demo.Address, demo.Repository);
        using var link = await demo.Api.PostAsJsonAsync("sign-in-links", new JsonObject());
        await Page.GotoAsync((string)(await link.Content.ReadFromJsonAsync<JsonNode>())!["url"]!);
        await Page.Locator("form[action='account/once'] button").ClickAsync();
        await Page.WaitForSelectorAsync("main[data-interactive]");
        await _session.OpenAsync("/clusters/lvs-dr-pair/failover");
        foreach (var section in StatusPage.Sections)
        {
            _tabs[section] = await Page.Context.NewPageAsync();
            await _tabs[section].GotoAsync(new Uri(demo.Address, "/clusters/lvs-dr-pair/" + section).ToString());
            await _tabs[section].WaitForSelectorAsync("main[data-interactive]");
        }

        await AgreeAsync();
    }

    public async Task DisposeAsync()
    {
        await _session.DisposeAsync();
        while (_faults.Count > 0)
            await RepairLastAsync();
    }

    /// <summary>Together the cases cover every pair of verbs. The second fault hits the other director and a real server in turn.</summary>
    [Theory]
    [MemberData(nameof(Verbs))]
    public async Task A_fault_of_the_owner_is_shown_alone_and_with_a_second(string verb)
    {
        await CauseAsync(new(verb, Lab.Master));
        await AgreeAsync();
        foreach (var (i, second) in Fault.Verbs.SkipWhile(v => v != verb).Index())
        {
            await CauseAsync(new(second, i % 2 == 0 ? Lab.Backup : "web1"));
            await AgreeAsync();
            await RepairLastAsync();
            await AgreeAsync();
        }

        await RepairLastAsync();
        await AgreeAsync();
    }

    [Fact]
    public async Task A_failover_while_the_portal_is_down_is_shown_when_it_is_back()
    {
        await demo.Lab.DemoAsync(CancellationToken.None, "stop-portal");
        await Assertions.Expect(Page.Locator("#components-reconnect-modal")).ToBeVisibleAsync();
        await CauseAsync(new("kill", Lab.Master));
        await demo.ServedByAsync(Lab.Backup);
        await demo.Lab.DemoAsync(CancellationToken.None, "start-portal");
        await Page.WaitForSelectorAsync("main[data-interactive] .verdict.warn", new() { Timeout = 180_000 });
        await demo.ReadTokenAsync();
        await AgreeAsync();
    }

    [Fact]
    public async Task The_buttons_of_the_page_do_what_they_say()
    {
        const string All = "lvs-backup lvs-master web1 web2", Others = "lvs-backup lvs-master web1";
        var group = _tabs["services"].Locator("#groups");
        var web2 = _tabs["services/http"].Locator("#servers tr:has-text('web2')");
        await PressAsync(group, "Move to lvs-backup…", new(Lab.Backup, All));
        await PressAsync(group, "Release…", new(Lab.Master, All));
        await PressAsync(group, "Stop…", new("", Reality.Unanswered));
        await PressAsync(group, "Start…", new(Lab.Master, All));
        await PressAsync(_tabs["nodes"].Locator("#nodes tr:has-text('lvs-master')"), "Standby…", new(Lab.Backup, All));
        await _tabs["map"].Locator(".verdict a.remedy").ClickAsync();
        await PressAsync(_tabs["map"].Locator("section:has(> #problems)"), "Bring online", new(Lab.Master, All));
        await PressAsync(web2, "Drain", new(Lab.Master, Others), asks: false);
        await PressAsync(web2, "End draining", new(Lab.Master, All), asks: false);
        await PressAsync(web2, "Remove…", new(Lab.Master, Others));
        await web2.Page.Locator("[data-task=add-servers]").ClickAsync();
        await web2.Page.Locator("dialog[open] [name=realServers]").FillAsync("192.168.2.253");
        await web2.Page.Keyboard.PressAsync("Enter");
        await web2.Page.Locator("dialog[open] button.apply").ClickAsync();
        await ShowsAsync(new(Lab.Master, All), _ => true, "Add servers");
    }

    private async Task PressAsync(ILocator where, string text, Reality expected, bool asks = true)
    {
        var page = where.Page;
        var button = where.Locator("button", new() { HasText = text }).First;
        await button.WaitForAsync(new() { State = WaitForSelectorState.Attached });
        if (await button.IsHiddenAsync())
            await where.Locator(".more").First.ClickAsync();
        await button.ClickAsync();
        if (asks)
        {
            log.WriteLine(await page.Locator("dialog[open] .cli pre").TextContentAsync());
            if (expected.Holder.Length == 0)
                await page.Locator("dialog[open] .consent input").CheckAsync();
            await page.Locator("dialog[open] button.primary").ClickAsync();
        }

        await ShowsAsync(expected, _ => true, text);
        await Assertions.Expect(page.Locator(".operation.busy")).ToHaveCountAsync(0, new() { Timeout = Patience * 1000 });
    }

    private async Task CauseAsync(Fault fault)
    {
        var before = fault.Repair is null ? await IncarnationAsync(fault.Node) : null;
        _faults.Add(fault);
        await demo.Lab.DemoAsync(CancellationToken.None, fault.Verb, fault.Node);
        if (before is not null)
            await Demonstration.UntilAsync(() => IncarnationAsync(fault.Node), now => now != before, "the new agent reports");
    }

    private async Task<string?> IncarnationAsync(string node)
    {
        var status = await demo.Api.GetFromJsonAsync<JsonNode>("clusters/lvs-dr-pair/status");
        return (string?)status!["nodes"]!.AsArray().Single(n => (string?)n!["name"] == node)!["report"]?["incarnation"];
    }

    private async Task RepairLastAsync()
    {
        var fault = _faults[^1];
        _faults.Remove(fault);
        if (fault.Repair is { } verb)
            await demo.Lab.DemoAsync(CancellationToken.None, verb, fault.Node);
    }

    private async Task AgreeAsync()
    {
        var lost = LostNodes;
        var servers = Reality.Nodes.Where(node => !_faults.Exists(f => f.LosesServer && f.Node == node));
        var expected = lost.Count > 1 ? new Reality("", Reality.Unanswered)
            : new Reality(lost.Contains(Lab.Master) ? Lab.Backup : Lab.Master, string.Join(' ', servers));
        var (grade, banner) = lost.Count > 1 ? ("bad", "clients get no answer")
            : lost is [var only] ? ("warn", only)
            : _faults.Exists(f => f.LosesServer) ? ("warn", "Real server") : ("good", $"{Reality.Vip} is on {Lab.Master}");
        await ShowsAsync(expected,
            shown => shown.Grade == grade && shown.Banner.Contains(banner, StringComparison.Ordinal)
                && shown.BadNodes == string.Join(' ', lost.Count > 1 ? [.. Reality.Nodes] : lost)
                && lost.TrueForAll(node => shown.Problems.Contains(node, StringComparison.Ordinal)),
            string.Join(" and ", _faults.Select(f => $"{f.Verb} {f.Node}").DefaultIfEmpty("no fault")));
        if (_holder != expected.Holder)
            await TimelineShowsAsync(_holder = expected.Holder);
    }

    private async Task ShowsAsync(Reality expected, Func<StatusPage, bool> isRight, string step)
    {
        await Demonstration.UntilAsync(
            () => StatusPage.ReadAsync(_tabs), shown => shown.TablesShow(expected) && isRight(shown), $"{step}: {expected}", Patience);
        var agreed = await Demonstration.UntilAsync(
            async () => (Real: await Reality.OfAsync(demo.Lab), Shown: await StatusPage.ReadAsync(_tabs)),
            now => now.Real == expected && now.Shown.TablesShow(now.Real) && isRight(now.Shown), $"{step}: the hosts agree", Patience);
        log.WriteLine($"{step}: {agreed.Shown.Banner} {agreed.Shown.Problems}");
    }

    /// <summary>The newest failover ends on the holder, and the lanes that end without heartbeats are those of the lost nodes.</summary>
    private async Task TimelineShowsAsync(string holder)
    {
        const string Script = """
            () => {
              const ends = new Map([...document.querySelectorAll('.timeline rect title')].map(title => title.textContent.split(': ')));
              const silent = [...ends].filter(([, state]) => state.startsWith('no heartbeats')).map(([lane]) => lane).sort();
              return `to ${document.querySelector('#story-to')?.textContent}, silent: ${silent.join(' ')}`;
            }
            """;
        var expected = $"to {(holder.Length > 0 ? holder : "–")}, silent: {string.Join(' ', LostNodes)}";
        try
        {
            await Demonstration.UntilAsync(() => Page.EvaluateAsync<string>(Script), shown => shown == expected, "timeline " + expected);
        }
        finally
        {
            await _session.PictureAsync("timeline" + string.Concat(_faults.Select(f => $"-{f.Verb}-{f.Node}")));
        }
    }
}
