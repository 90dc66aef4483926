using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>Who runs which group, by the agents' answers.</summary>
internal static class GroupOwners
{
    public static List<string> Nodes(IReadOnlyDictionary<string, CutOverAnswer> answers) =>
        [.. answers.Where(a => a.Value.Report!.Groups.Count + a.Value.Report.PartialGroups.Count > 0).Select(a => a.Key)];

    public static List<string> Of(string group, IReadOnlyDictionary<string, CutOverAnswer> answers) =>
        [.. answers.Where(a => a.Value.Report!.Groups.Contains(group, StringComparer.Ordinal)).Select(a => a.Key)];

    /// <summary>What keeps each group that ran <paramref name="before"/> from running on exactly one node now.</summary>
    public static IEnumerable<Sentence> Problems(
        ClusterTopology topology, IReadOnlyDictionary<string, CutOverAnswer> before, IReadOnlyDictionary<string, CutOverAnswer> now)
    {
        foreach (var group in topology.Groups.Select(g => g.Name))
        {
            var owners = Of(group, now);
            if (owners.Count > 1)
                yield return $"The group {group} runs on more than one node: {string.Join(", ", owners)}.";
            else if (owners.Count == 0 && Of(group, before).Count > 0)
                yield return $"The group {group} does not run on any node.";
        }
    }

    /// <summary>For the resources' own time limits, with a margin for the cluster to agree.</summary>
    public static TimeSpan LongestMove(ClusterTopology topology) => TimeSpan.FromMinutes(1) + TimeSpan.FromMilliseconds(
        topology.Timing.InitdeadMs
        + topology.Groups.Select(g => g.Resources.Sum(r => (double)r.StartTimeoutMs + r.StopTimeoutMs)).DefaultIfEmpty().Max(Limit));

    private static double Limit(double milliseconds) => Math.Min(milliseconds, TimeSpan.FromMinutes(10).TotalMilliseconds);
}
