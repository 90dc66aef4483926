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

    public static IEnumerable<string> MetricNames(string text) => MetricName().Matches(text).Select(m => m.Value);

    [GeneratedRegex(@"clusterportal_\w+", RegexOptions.None, 10_000)]
    private static partial Regex MetricName();
}
