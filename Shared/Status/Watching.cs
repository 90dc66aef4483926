using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// Two readings of an observer's report. People want to see what the previous software runs. Plans, actions and rollouts must not count
/// that, because no revision or command changes it.
/// </summary>
public static class Watching
{
    /// <summary>The only key of a machine that has added itself. Heartbeat keys are numbered from 1.</summary>
    public const byte DigestKeyId = 0;

    /// <summary>Other software runs the cluster. Voters without a predecessor may have quorum meanwhile.</summary>
    /// <param name="reports">As the agents have sent them.</param>
    public static bool OthersServe(IReadOnlyList<NodeReport> reports, bool hasQuorum)
    {
        var observers = reports.Where(report => report.IsObserving()).ToList();
        if (observers.Count == 0 || reports.SelectMany(report => report.Groups).Any(group => !group.State.IsIdle()))
            return false;
        return !hasQuorum || observers.Exists(report => report.CutOver is { Predecessors.Count: > 0 } or { Groups.Count: > 0 });
    }

    public static bool HasWatch(this NodeReport report) => report.CutOver?.Watch is not null;

    /// <summary>The machine has added itself, and has never had a heartbeat key or a secret.</summary>
    public static bool IsKeyless(this NodeReport report) => report.IsObserving() && report.KeyIds is [DigestKeyId];

    /// <summary>Nobody awaits a take-over of this machine: it was enrolled to be watched, or has been handed back.</summary>
    public static bool IsOnlyWatching(this NodeReport report) => report.IsKeyless() || report.CutOver?.Watch?.HandedBack == true;

    /// <summary>With the previous software's groups in the place of the agent's own.</summary>
    public static NodeReport WithWatchedGroups(this NodeReport report) =>
        report.CutOver?.Watch is { } watch ? report with { Groups = watch.Groups } : report;

    /// <summary>Only what the agent runs itself, which for an observer is nothing.</summary>
    public static NodeReport WithoutWatch(this NodeReport report) => !report.HasWatch() ? report : report with
    {
        Groups = [],
        Addresses = [],
        Table = new(),
        Checks = [],
        Conditions = [],
        Observations = [],
        Traffic = null,
        Routes = null,
        CutOver = report.CutOver! with { Watch = null },
    };

    /// <summary>The same instance if no node watches, so that its view is not computed again.</summary>
    public static ClusterStatus WithoutWatch(this ClusterStatus status) => status.Nodes.Any(node => node.Report?.HasWatch() == true)
        ? status with { Nodes = [.. status.Nodes.Select(node => node with { Report = node.Report?.WithoutWatch() })] }
        : status;

    /// <summary>A failover of the group may be under way, so the nodes' reports may contradict each other.</summary>
    public static bool IsChanging(ClusterView view, string group) =>
        view.Reports.Any(report => report.CutOver?.Watch?.Changing.Contains(group, StringComparer.Ordinal) == true);

    /// <summary>Each node that may run the group says if it does. A node that does not say may hold its VIPs.</summary>
    public static bool SeesAll(ClusterView view, GroupView group)
    {
        var topology = view.Status.Topology;
        var candidates = topology.Nodes.Select(node => node.Name).Where(node => ClusterJudge.MayRun(topology, group.Declared, node));
        var witnesses = group.Reports.Select(on => on.Node).ToHashSet(StringComparer.Ordinal);
        return witnesses.Any(node => view.ReportOf(node)!.HasWatch()) && candidates.All(witnesses.Contains);
    }
}
