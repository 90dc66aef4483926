using ClusterPortal.Benchmarks.Failover;
using ClusterPortal.Tests.Support;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace ClusterPortal.EndToEnd.Tests;

/// <summary>An administrator's tasks from an empty portal, with real agents and without YAML. A client judges each result.</summary>
[Collection(nameof(FirstWeekTests))]
[CollectionDefinition(nameof(FirstWeekTests), DisableParallelization = true)]
public sealed class FirstWeekTests : IAsyncLifetime, IDisposable
{
    private const string Cluster = "/clusters/shop/";
    private const string Everyone = "lvs-backup lvs-master web1 web2";
    private const int ApiPort = 8080;

    private static readonly string[] Nodes = [Lab.Master, Lab.Backup, "web1", "web2"];

    private readonly Demonstration _demo = new() { IsEmpty = true };
    private BrowserSession _session = null!;

    private IPage Page => _session.Page;

    private ILocator Dialog => Page.Locator("dialog[open]");

    public async Task InitializeAsync()
    {
        await _demo.InitializeAsync();
        _session = await BrowserSession.StartAsync(_demo.Address, _demo.Repository);
    }

    public async Task DisposeAsync()
    {
        await _session.PictureAsync("week-last");
        await _session.DisposeAsync();
        await _demo.DisposeAsync();
    }

    public void Dispose() => _demo.Dispose();

    [Fact]
    public async Task An_LVS_pair_is_created_changed_patched_and_explained_in_the_browser()
    {
        await CreateThePairAsync();
        await EnrolTheNodesAsync();
        await AddAServiceAsync();
        await AddAServerAndUndoItAsync();
        await DrainTwoServersAsync();
        await PatchTheActiveDirectorAsync();
        await ExplainAFailoverAsync();
    }

    private async Task CreateThePairAsync()
    {
        await Page.GotoAsync(_demo.SignInLink);
        await Page.Locator("form[action='account/once'] button").ClickAsync();
        await Page.Locator("main[data-interactive] .ways").GetByText("New cluster…").ClickAsync();
        await Page.Locator("button[name=Lvs]").ClickAsync();
        await Page.GetByLabel("Name of the cluster").FillAsync("shop");
        await Page.GetByLabel("Virtual IP (VIP)").FillAsync("192.168.2.254");
        await Page.GetByLabel("Check path").FillAsync("/lvs_testpage.html");
        foreach (var (i, node) in Nodes.Index())
        {
            await Page.GetByLabel($"Host name of machine {i + 1}").FillAsync(node);
            await Page.GetByLabel($"IP address of machine {i + 1}").FillAsync($"192.168.2.{250 + i}");
        }

        await Page.GetByLabel("Role of machine 1").SelectOptionAsync("HostAndServer");
        await Page.GetByLabel("Role of machine 2").SelectOptionAsync("HostAndServer");
        await Page.Locator("[name=ServersRunAgents]").CheckAsync();
        await Page.Locator("[name=SecondPath]").SelectOptionAsync("Link");
        await _session.PictureAsync("week-recipe");
        await PressAsync("Create shop");
    }

    private async Task EnrolTheNodesAsync()
    {
        await PressAsync("Create the command");
        var command = await Page.Locator(".enrol pre").TextContentAsync();
        foreach (var node in Nodes)
        {
            // The demo's machines have no route to the portal, and reach it through a Unix socket instead.
            var socket = $"unix:{_demo.Folder}/run/portal.sock";
            var overSocket = command!.Replace(_demo.Address.OriginalString, socket, StringComparison.Ordinal);
            var script = $"PATH=$0/out/demo-agent:$PATH; mkdir -p \"$1\"; {overSocket} --node {node} --state-dir \"$1\"";
            await Child.RunAsync(0, "sh", "-c", script, _demo.Repository, Path.Combine(_demo.Folder, "nodes", node));
        }

        await _session.PictureAsync("week-enrol");
        File.Delete(Path.Combine(_demo.Folder, "hold-agents"));
        await Expect(Page.Locator(".verdict.good")).ToContainTextAsync("Quorum 4 of 4 votes");
        await _demo.AnswersComeFromAsync(Everyone);
    }

    private async Task AddAServiceAsync()
    {
        await PressAsync("Add a service…");
        await Dialog.Locator("[name=port]").FillAsync($"{ApiPort}");
        await ApplyWithServersAsync("web1");
        await _demo.AnswersComeFromAsync("web1", ApiPort);
    }

    private async Task AddAServerAndUndoItAsync()
    {
        await Page.Locator(".path .services .box", new() { HasText = $":{ApiPort}" }).GetByRole(AriaRole.Link).ClickAsync();
        await Page.Locator("#servers").GetByText("Add servers…").ClickAsync();
        await ApplyWithServersAsync("192.168.2.253");
        await _demo.AnswersComeFromAsync("web1 web2", ApiPort);

        await _session.OpenAsync(Cluster + "revisions/3");
        await PressAsync("Undo this change");
        await ConfirmAsync();
        await _demo.AnswersComeFromAsync("web1", ApiPort);
        await OperationsEndAsync();
    }

    private async Task DrainTwoServersAsync()
    {
        await _session.OpenAsync(Cluster + "services/web");
        await Page.GetByRole(AriaRole.Checkbox, new() { Name = "web1" }).CheckAsync();
        await Page.GetByRole(AriaRole.Checkbox, new() { Name = "web2" }).CheckAsync();
        await PressAsync("Drain 2 servers…");
        await ConfirmAsync();
        await _demo.AnswersComeFromAsync("lvs-backup lvs-master");
        await _session.PictureAsync("week-drained");

        await Page.GetByLabel("Select all").CheckAsync();
        await PressAsync("Return 2 servers…");
        await ConfirmAsync();
        await _demo.AnswersComeFromAsync(Everyone);
    }

    private async Task PatchTheActiveDirectorAsync()
    {
        var active = await ActiveDirectorAsync();
        await Page.Locator(".path .nodes .active a").ClickAsync();
        await PressAsync("Take out of service…");
        await ConfirmAsync();

        // The dialog has the same words inside a longer sentence, so only the whole result counts.
        await Expect(Page.GetByText(active + " can be switched off.", new() { Exact = true })).ToBeVisibleAsync();
        await _demo.Lab.DemoAsync(CancellationToken.None, "kill", active);
        await _demo.AnswersComeFromAsync($"{Other(active)} web1 web2");

        await Expect(Page.Locator("main > header .pill")).ToHaveTextAsync("out of service, offline");
        await _demo.Lab.DemoAsync(CancellationToken.None, "start", active);
        await Expect(Page.Locator("main > header .pill")).ToHaveTextAsync("out of service");
        await PressAsync("Return to service…");
        await ConfirmAsync();
        await _demo.AnswersComeFromAsync(Everyone);
        await OperationsEndAsync();
    }

    private async Task ExplainAFailoverAsync()
    {
        var active = await ActiveDirectorAsync();
        await _demo.Lab.DemoAsync(CancellationToken.None, "kill", active);
        await _demo.ServedByAsync(Other(active));
        var figure = Page.Locator(".figure", new() { HasText = "down at most" });
        await Expect(figure).ToContainTextAsync($"{active} to {Other(active)}");
        var downtime = (await figure.Locator("strong").TextContentAsync())!;
        await Expect(Page.Locator(".verdict")).ToContainTextAsync($"Downtime: at most {downtime}");
        await _session.PictureAsync("week-failover");

        await figure.ClickAsync();
        await Expect(Page.Locator("#story")).ToContainTextAsync("Node failure");
        await Expect(Page.Locator("#downtime")).ToHaveTextAsync(downtime);
        await _session.OpenAsync(Cluster + "incidents");
        await Expect(Page.Locator("#incidents tbody tr", new() { HasText = "Node failure" })).ToContainTextAsync(downtime);
    }

    private static string Other(string director) => director == Lab.Master ? Lab.Backup : Lab.Master;

    private async Task<string> ActiveDirectorAsync()
    {
        await Page.Locator("nav [data-key=m]").ClickAsync();
        await Expect(Page.Locator(".verdict.good")).ToBeVisibleAsync();
        return (await Page.Locator(".path .nodes .active a").TextContentAsync())!;
    }

    private async Task ApplyWithServersAsync(string servers)
    {
        await Dialog.Locator("[name=realServers]").FillAsync(servers);
        await Page.Keyboard.PressAsync("Enter");
        await Expect(Dialog.Locator("button.apply")).ToBeEnabledAsync();
        await _session.PictureAsync("week-add-" + servers, fullPage: false);
        await ConfirmAsync();
        await Expect(Page.Locator(".operation.busy")).ToBeVisibleAsync();
        await OperationsEndAsync();
    }

    private async Task ConfirmAsync()
    {
        await Dialog.Locator("button.primary").ClickAsync();
        await Expect(Dialog).ToHaveCountAsync(0);
    }

    private Task OperationsEndAsync() => Expect(Page.Locator(".operation:not(.good)")).ToHaveCountAsync(0);

    private Task PressAsync(string button) => Page.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync();
}
