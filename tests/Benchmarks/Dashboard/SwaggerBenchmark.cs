using System.Globalization;
using Microsoft.Playwright;

namespace ClusterPortal.Benchmarks.Dashboard;

/// <summary>How long Swagger UI takes to open operations, which stay open. The status and the topology have the largest schemas.</summary>
internal static class SwaggerBenchmark
{
    private const string Open =
        """
        async operation => {
          const began = performance.now();
          operation.querySelector('.opblock-summary-control').click();
          while (!operation.querySelector('.try-out__btn')) await new Promise(done => setTimeout(done, 20));
          await new Promise(requestAnimationFrame);
          return performance.now() - began;
        }
        """;

    private static readonly (string Section, string Method, string Path)[] Operations =
    [
        ("Clusters", "get", "/api/v1/clusters"),
        ("Status", "get", "/api/v1/clusters/{cluster}/status"),
        ("Topology", "put", "/api/v1/clusters/{cluster}/topology"),
        ("Access", "post", "/api/v1/sign-in-links"),
    ];

    public static async Task RunAsync(Browser browser)
    {
        await Console.Out.WriteLineAsync("\n| Swagger UI | elapsed | processor of the page |\n|---|---|---|");
        var page = await browser.OpenAsync("swagger", ready: ".opblock-tag");
        var loaded = await page.EvaluateAsync<double>("() => performance.now()");
        var tools = await page.Context.NewCDPSessionAsync(page);
        await tools.SendAsync("Performance.enable");
        await Console.Out.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"| first load | {loaded:0} ms | |"));
        foreach (var (section, method, path) in Operations)
        {
            await page.Locator($".opblock-tag[data-tag='{section}']").ClickAsync();
            var operation = page.Locator($".opblock-{method}:has([data-path='{path}'])");
            await operation.WaitForAsync();
            var before = await SpentMsAsync(tools);
            var elapsed = await operation.EvaluateAsync<double>(Open).WaitAsync(TimeSpan.FromMinutes(1));
            var spent = await SpentMsAsync(tools) - before;
            var row = string.Create(CultureInfo.InvariantCulture, $"| {method} {path} | {elapsed:0} ms | {spent:0} ms |");
            await Console.Out.WriteLineAsync(row);
        }

        await page.Context.CloseAsync();
    }

    /// <summary>The processor time of the page's thread depends far less on the machine's load than the elapsed time.</summary>
    private static async Task<double> SpentMsAsync(ICDPSession tools)
    {
        var metrics = (await tools.SendAsync("Performance.getMetrics"))!.Value.GetProperty("metrics").EnumerateArray();
        return metrics.Single(metric => metric.GetProperty("name").ValueEquals("ThreadTime")).GetProperty("value").GetDouble() * 1_000;
    }
}
