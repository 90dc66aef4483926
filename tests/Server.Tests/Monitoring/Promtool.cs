using System.Text.Json;
using System.Text.RegularExpressions;
using ClusterPortal.Server.Tests.Install;
using ClusterPortal.Server.Tests.Manual;

namespace ClusterPortal.Server.Tests.Monitoring;

internal static partial class Promtool
{
    public const string Program = "/usr/bin/promtool";

    /// <summary>A file that the server package ships.</summary>
    public static string Shipped(string file) => Path.Combine(ManualPage.Root, "build/packaging/server/monitoring", file);

    /// <summary>The metrics that "promtool check metrics" objects to. A syntax error fails the test.</summary>
    public static async Task<IReadOnlyList<string>> FindingsAsync(string scrape)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, scrape);
            var output = await Child.RunAsync(0, "sh", "-c", "\"$0\" check metrics <\"$1\" || [ $? = 3 ]", Program, file);
            return
            [
                .. output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')[0])
                    .Distinct(StringComparer.Ordinal),
            ];
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>Plays scrapes for twenty minutes. The test fails unless exactly the expected alerts then fire.</summary>
    /// <param name="expected">Their labels, without the severity.</param>
    public static async Task AssertFiringAsync(IReadOnlyList<string> scrapes, params string[] expected)
    {
        var series = from scrape in scrapes.Index()
                     from line in scrape.Item.Split('\n')
                     where line is [not '#', ..]
                     select Played(line, scrape.Index);
        var check = new
        {
            expr = "sum without (alertstate, severity) (ALERTS{alertstate=\"firing\"})",
            eval_time = "20m",
            exp_samples = expected.Select(labels => new { labels, value = 1 }),
        };
        var test = new { interval = "1m", input_series = series, promql_expr_test = new[] { check } };
        using var folder = new TemporaryFolder();
        var cases = new { rule_files = new[] { Shipped("alerts.yml") }, tests = new[] { test } };
        await File.WriteAllTextAsync(folder["cases.json"], JsonSerializer.Serialize(cases));
        Assert.Contains("SUCCESS", await Child.RunAsync(0, Program, "test", "rules", folder["cases.json"]), StringComparison.Ordinal);
    }

    public static IEnumerable<string> MetricNames(string text) => MetricName().Matches(text).Select(m => m.Value);

    /// <summary>The agent's loop goes on meeting its deadlines. All other values stay.</summary>
    private static object Played(string line, int target)
    {
        var (name, value) = (line[..line.LastIndexOf(' ')], line[(line.LastIndexOf(' ') + 1)..]);
        var step = name.StartsWith("clusterportal_agent_deadlines_total", StringComparison.Ordinal) ? 60 : 0;
        var open = name.EndsWith('}') ? name[..^1] + "," : name + "{";
        return new { series = $"{open}instance=\"t{target}\"}}", values = $"{value}+{step}x20" };
    }

    [GeneratedRegex(@"clusterportal_\w+", RegexOptions.None, 10_000)]
    private static partial Regex MetricName();
}
