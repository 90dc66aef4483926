using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.SignalR.Client;

namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>Dashboards and alert rules that were written for the previous release's <c>/metrics</c> keep working.</summary>
[Collection(nameof(SeventhBackup))]
public sealed partial class MetricsTests(SeventhBackup portal)
{
    /// <summary>
    /// These appear only after something that this test does not bring about: idle memory, a failed SQL command or request, and reports
    /// from all nodes.
    /// </summary>
    private static readonly string[] Occasional =
    [
        "aspnetcore_memory_pool_evicted_bytes_total", "db_client_operation_failed_total", "aspnetcore_diagnostics_exceptions_total",
        "clusterportal_failover_ready", "clusterportal_failover_risks",
    ];

    private NodeReport ReleasedReport =>
        portal.Release.Json("status.json")["nodes"]![0]!["report"].Deserialize(ContractJson.Default.NodeReport)!;

    [Fact]
    public Task Every_metric_keeps_its_name_type_labels_and_buckets() => portal.AsAgentAsync(async hub =>
    {
        // The hub admits a connection after the handshake. If that came late, this one would replace the next.
        await hub.InvokeAsync<long>(nameof(IAgentHub.Events), (IReadOnlyList<NodeEvent>)[]);
        await hub.StopAsync(); // a connection's duration is measured at its end
        await hub.StartAsync();
        using var browser = portal.With(token: null);
        await browser.GetAsync("/api/v1/me");
        var password = portal.Release.Json("credentials.json")["password"];
        await browser.PostAsJsonAsync("/api/v1/sign-in", new { name = "ada", password });
        using (var closed = portal.With(token: null))
            await closed.GetAsync("/sign-in");

        var released = portal.Release.Text("metrics.txt").Split('\n').Select(WithThreadPoolGauges)
            .Where(line => !Occasional.Any(name => line.Contains(name, StringComparison.Ordinal))).ToList();
        // Only the agent of node a is connected, so nobody observes its VIP. The values of the framework's labels depend on the traffic.
        var expected = Shape(released).Where(line => !OtherNodes().IsMatch(line))
            .Select(line => line.Replace("state=\"served\"", "state=\"unverified\"", StringComparison.Ordinal)).ToList();
        var today = await ScrapeUntilAsync(hub, ReleasedReport, lines => !expected.Except(Shape(lines), StringComparer.Ordinal).Any());
        Release.AssertNoneGone(expected, Shape(today));
        Assert.DoesNotContain(today, line => line.Contains("otel_", StringComparison.Ordinal));
    });

    [Fact]
    public async Task Series_of_a_deleted_cluster_disappear()
    {
        static bool HasIt(string[] lines) => lines.Any(line => line.Contains("cluster=\"brief\"", StringComparison.Ordinal));
        using var admin = portal.With(portal.Release.Token("admin"));
        (await admin.PostAsync("/api/v1/clusters", PortalFixture.Json(Samples.Topology("brief")))).EnsureSuccessStatusCode();
        await portal.UntilAsync(async () => HasIt(await ScrapeAsync()));
        (await PortalFixture.DeleteAsync(admin, "/api/v1/clusters/brief")).EnsureSuccessStatusCode();
        await portal.UntilAsync(async () => !HasIt(await ScrapeAsync()));
    }

    [Fact]
    public Task A_metric_can_have_more_series_than_the_exporters_default_limit() => portal.AsAgentAsync(async hub =>
    {
        const int series = 3_000;
        static int Count(string[] lines) => lines.Count(line => line.StartsWith("clusterportal_agent_loop", StringComparison.Ordinal));
        var bucket = ReleasedReport.LoopLateness[0];
        var report = ReleasedReport with { LoopLateness = [.. Enumerable.Range(1, series).Select(ms => bucket with { UpToMs = ms })] };
        Assert.Equal(series, Count(await ScrapeUntilAsync(hub, report, lines => Count(lines) == series)));
    });

    [Theory]
    [InlineData(null)]
    [InlineData("not-the-scrape-token-at-all")]
    public async Task A_scraper_without_the_token_is_refused(string? token)
    {
        using var scraper = portal.With(token);
        using var answer = await scraper.GetAsync("/metrics");
        Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);
        Assert.Equal("application/problem+json", answer.Content.Headers.ContentType?.MediaType);
    }

    /// <summary>.NET 10 exported two values that also fall as counters. The changelog gives their new names.</summary>
    private static string WithThreadPoolGauges(string line) =>
        ((string[])["dotnet_thread_pool_queue_length", "dotnet_thread_pool_thread_count"])
            .Aggregate(line, (text, name) => text.Replace($"{name}_total counter", $"{name} gauge").Replace($"{name}_total", name));

    /// <summary>Types, the whole series of our own metrics, and the label names, bucket bounds and Booleans of the framework's.</summary>
    private static IEnumerable<string> Shape(IEnumerable<string> lines) => lines.SelectMany<string, string>(line =>
    {
        if (line.Length == 0 || line[0] == '#')
            return line.StartsWith("# TYPE", StringComparison.Ordinal) ? [line] : [];
        var (name, labels) = (line.Split('{', ' ')[0], Label().Matches(line));
        return name.StartsWith("clusterportal_", StringComparison.Ordinal) && name != "clusterportal_build_info"
            ? [$"{name} {string.Join(',', labels.Select(l => l.Value).Order(StringComparer.Ordinal))}"]
            : labels.Select(l => l.Groups["name"].Value is "le" or "aspnetcore_routing_is_fallback" or "aspnetcore_user_is_authenticated"
                    ? l.Value : l.Groups["name"].Value)
                .Where(label => label != "error_type").Select(label => $"{name} {label}").Append(name);
    });

    [GeneratedRegex("""(?<name>\w+)="(\\.|[^"\\])*["]""", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Label();

    [GeneratedRegex("node=\"[bc]\"", RegexOptions.None, 10_000)]
    private static partial Regex OtherNodes();

    /// <summary>Reports again and again, as an agent does. Returns the last scrape, also when the condition never held.</summary>
    private async Task<string[]> ScrapeUntilAsync(HubConnection hub, NodeReport report, Func<string[], bool> condition)
    {
        var (lines, end) = (Array.Empty<string>(), Environment.TickCount64 + 60_000);
        await portal.UntilAsync(async () =>
        {
            await hub.InvokeAsync(nameof(IAgentHub.Report),
                report with { At = DateTimeOffset.UtcNow, Sequence = Environment.TickCount64 });
            return condition(lines = await ScrapeAsync()) || Environment.TickCount64 > end;
        });
        return lines;
    }

    private async Task<string[]> ScrapeAsync()
    {
        using var scraper = portal.With(UpgradedPortal.ScrapeToken);
        scraper.DefaultRequestHeaders.Add("Accept", "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5");
        using var answer = await scraper.GetAsync("/metrics");
        Assert.Equal("text/plain", answer.EnsureSuccessStatusCode().Content.Headers.ContentType?.MediaType);
        return (await answer.Content.ReadAsStringAsync()).Split('\n');
    }
}
