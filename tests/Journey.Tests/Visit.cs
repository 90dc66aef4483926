using System.Collections.Concurrent;
using ClusterPortal.EndToEnd.Tests;
using Microsoft.Playwright;

namespace ClusterPortal.Journey.Tests;

/// <summary>
/// The browser check of every way to start a portal: sign in by the printed link, use the dashboard without a reload, and make a call
/// in Swagger UI. No request may fail, and the console may show no error.
/// </summary>
internal sealed class Visit
{
    private readonly ConcurrentQueue<string> _faults = [];
    private readonly BrowserSession _session;
    private readonly string _cluster;
    private int _loads;

    private Visit(BrowserSession session, string cluster)
    {
        (_session, _cluster) = (session, cluster);
        Page.DOMContentLoaded += (_, _) => Interlocked.Increment(ref _loads);
        Page.Context.RequestFailed += (_, request) => _faults.Enqueue($"{request.Url}: {request.Failure}");
        Page.Context.WebError += (_, error) => _faults.Enqueue(error.Error);
        Page.Context.Response += (_, response) => FaultIf(response.Status >= 400, $"{response.Url}: {response.Status}");
        Page.Context.Console += (_, message) => FaultIf(message.Type == "error", $"{message.Location}: {message.Text}");
    }

    public IPage Page => _session.Page;

    /// <param name="cluster">The API must list it at the end.</param>
    public static async Task CheckAsync(string link, string cluster, Func<Visit, Task> useDashboard)
    {
        await using var session = await BrowserSession.StartAsync(new Uri(link), Repository.Root);
        var visit = new Visit(session, cluster);
        try
        {
            await visit.SignInAsync(link);
            var loads = visit._loads;
            await useDashboard(visit);
            Assert.True(visit._loads == loads, "The page was loaded again.");
            await visit.CallInSwaggerAsync(new Uri(new Uri(link), "/swagger"));
            visit.AssertNoFault();
        }
        catch (TimeoutException e) when (!visit._faults.IsEmpty)
        {
            throw new TimeoutException($"The browser reports:\n{string.Join('\n', visit._faults)}", e);
        }
        finally
        {
            await visit.PictureAsync("last");
        }
    }

    public Task SeesAsync(string selector, string text) => Assertions.Expect(Page.Locator(selector)).ToContainTextAsync(text);

    public Task PressAsync(string button) => Page.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync();

    public Task PictureAsync(string name, bool fullPage = true) => _session.PictureAsync($"journey-{_cluster}-{name}", fullPage);

    private async Task SignInAsync(string link)
    {
        await Page.GotoAsync(link);
        AssertNoFault();
        await Page.Locator("form[action='account/once'] button").ClickAsync();
        await Page.WaitForLoadStateAsync();
        AssertNoFault();
        await Page.WaitForSelectorAsync("main[data-interactive]");
    }

    private async Task CallInSwaggerAsync(Uri swagger)
    {
        var tab = await Page.Context.NewPageAsync();
        await tab.GotoAsync(swagger.ToString());
        await tab.Locator(".opblock-tag[data-tag='Clusters']").ClickAsync();
        var call = tab.Locator(".opblock-get:has([data-path='/api/v1/clusters'])");
        await call.Locator(".opblock-summary-control").ClickAsync();
        await Assertions.Expect(call.Locator("[data-code='200'] .example")).ToContainTextAsync("verdict");
        await Assertions.Expect(call.Locator("[data-code='default'] .example")).ToContainTextAsync("traceId");
        await call.GetByRole(AriaRole.Button, new() { Name = "Try it out" }).ClickAsync();
        await call.GetByRole(AriaRole.Button, new() { Name = "Execute" }).ClickAsync();
        var answer = call.Locator(".live-responses-table tbody");
        await Assertions.Expect(answer.Locator(".response-col_status")).ToHaveTextAsync("200");
        await Assertions.Expect(answer).ToContainTextAsync(_cluster);
        await Assertions.Expect(call.Locator(".curl-command")).ToContainTextAsync("Authorization: Bearer YOUR_TOKEN");
    }

    private void FaultIf(bool isFault, string description)
    {
        if (isFault)
            _faults.Enqueue(description);
    }

    private void AssertNoFault() => Assert.True(_faults.IsEmpty, $"The browser reports:\n{string.Join('\n', _faults)}");
}
