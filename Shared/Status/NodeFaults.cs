using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>The node warnings that change the cluster's verdict and open an alert. All others are shown only with their node.</summary>
public static class NodeFaults
{
    /// <summary>The <c>reason</c> of their verdicts and alerts.</summary>
    public const string Reason = "node-fault";

    /// <summary>"bad": clients or data are affected now. "warn": the next failover is at risk.</summary>
    private static readonly Dictionary<string, string> Grades = new(StringComparer.Ordinal)
    {
        [NodeWarning.DiskRefuses] = "warn",
        [NodeWarning.StateUnwritable] = "warn",

        [NodeWarning.LeftOver] = "bad",
        [NodeWarning.ForeignAddress] = "warn",
        [NodeWarning.UnorderedCopy] = "bad",
        [NodeWarning.CopyAdopted] = "warn",

        [NodeWarning.WatchdogRefused] = "warn",

        [NodeWarning.Cloned] = "warn",
        [NodeWarning.ReplicaFrozen] = "bad",
        [NodeWarning.ReplicaSplit] = "bad",
        [NodeWarning.ReplicaDegraded] = "warn",
    };

    /// <summary>Worst first, and one for each node and code.</summary>
    public static IReadOnlyList<NodeFault> Of(IEnumerable<NodeReport> reports) =>
    [
        .. reports.SelectMany(report => report.Warnings.Select(warning => (report.Node, Code: warning.Split(' ', 2)[0], Warning: warning)))
            .Where(found => Grades.ContainsKey(found.Code))
            .DistinctBy(found => (found.Node, found.Code))
            .Select(found => new NodeFault(found.Node, found.Code, Grades[found.Code], found.Warning))
            .OrderBy(fault => fault.Grade != "bad"),
    ];

    public static bool IsFault(string code) => Grades.ContainsKey(code);
}

/// <param name="Code">One of <see cref="NodeWarning"/>.</param>
/// <param name="Grade">As in <see cref="Verdict"/>.</param>
/// <param name="Warning">The code and its details, as the node reported them.</param>
public sealed record NodeFault(string Node, string Code, string Grade, string Warning);
