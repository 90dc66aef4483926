using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>A probe that loses nothing says nothing, so the portal notes in a group's start that one was watching.</summary>
internal static class ProbeWitness
{
    /// <summary>The particular: for how long the probe had been running.</summary>
    public const string ProbedMs = "probedMs";

    /// <summary>A probe that has been silent for longer may have failed together with the node.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromSeconds(1.5);

    /// <param name="behind">How far the node's clock is behind the portal's.</param>
    public static NodeEvent Note(NodeEvent started, IEnumerable<NodeStatus> probes, TimeSpan behind)
    {
        var (at, group) = (started.At + behind, started.Data.GetValueOrDefault("group"));
        var longest = probes.Where(probe => probe.ReportedAt > at - Recent
                && probe.Report?.Observations?.Any(seen => seen.Group == group && seen.MeasuresDowntime == true) == true)
            .Max(probe => probe.Report!.UptimeMs + (at - (probe.CountersAt ?? probe.ReportedAt))?.TotalMilliseconds);
        return longest is not > 0 ? started : started with
        {
            Data = new Dictionary<string, string>(started.Data, StringComparer.Ordinal)
            {
                [ProbedMs] = longest.Value.ToString("0", CultureInfo.InvariantCulture),
            },
        };
    }
}
