using System.Globalization;

namespace ClusterPortal.Benchmarks.Traffic;

/// <summary>Samples the same load on two sites with perf(1).</summary>
internal static class Profile
{
    private const int Shown = 14;

    /// <summary>The functions that take more of the time on our site, in percent of all samples.</summary>
    public static IEnumerable<string> Excess(Load load, Site ours, Site theirs, Flow flow)
    {
        var (here, there) = (Shares(load, ours, flow), Shares(load, theirs, flow));
        return here.OrderByDescending(one => one.Value - there.GetValueOrDefault(one.Key)).Take(Shown)
            .Select(one => FormattableString.Invariant(
                $"{one.Value,5:0.0} % against {there.GetValueOrDefault(one.Key):0.0} %  {one.Key}"));
    }

    private static Dictionary<string, double> Shares(Load load, Site site, Flow flow)
    {
        var file = site.PathOf("perf.data");
        Tool.Run("perf", ["record", "-qBN", "-e", "cpu-clock", "-F", "997", "-o", file, load.Program, .. load.Arguments(flow, site)]);
        return Tool.Run("perf", "report", "-q", "--stdio", "--sort", "symbol", "-i", file).Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Where(words => words.Length >= 3)
            .AggregateBy(words => words[2], 0.0, (sum, words) => sum + double.Parse(words[0].TrimEnd('%'), CultureInfo.InvariantCulture),
                StringComparer.Ordinal)
            .ToDictionary(StringComparer.Ordinal);
    }
}
