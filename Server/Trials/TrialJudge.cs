using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Trials;

/// <summary>Says what a revision on trial has done harm to, by one picture of the cluster. Whether it lasts is for the caller to see.</summary>
public static class TrialJudge
{
    /// <summary>The worst thing that was well before and is not now, in words; null: none.</summary>
    /// <param name="at">The time now: the picture may be older, when nobody says anything.</param>
    public static Sentence? Harm(TrialBaseline before, ClusterStatus now, IReadOnlySet<string> released, DateTimeOffset at)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(now);
        var there = now.Nodes.Where(n => released.Contains(n.Name) && before.Peers.ContainsKey(n.Name)).ToList();
        return there.Select(n => Refusal(before, now, n.Name)).FirstOrDefault(r => r is not null)
            ?? there.Where(n => !Freshness.IsFresh(n, at))
            .Select(n => (Sentence)$"{n.Name} disconnected from the portal").FirstOrDefault()
            ?? there.Select(n => OfNode(before, n)).FirstOrDefault(h => h is not null)
            ?? OfCluster(before, ClusterView.Of(now, at), there);
    }

    /// <summary>Every released node has reported since then.</summary>
    public static bool AllHeardSince(TrialBaseline before, ClusterStatus now, IReadOnlySet<string> released, DateTimeOffset since)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(now);
        return now.Nodes.Where(n => released.Contains(n.Name) && before.Peers.ContainsKey(n.Name)).All(n => n.ReportedAt >= since);
    }

    /// <summary>Those of the released nodes that have not reported the revision yet. One that came late and went again is none of them.</summary>
    public static IReadOnlyList<string> Without(TrialBaseline before, ClusterStatus now, IEnumerable<string> released)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(now);
        return [.. released.Where(r => now.Nodes.Any(n => n.Name == r && (n.Connected || before.Peers.ContainsKey(r)) && (n.Report?.RevisionNumber ?? 0) < before.Revision))];
    }

    private static Sentence? Refusal(TrialBaseline before, ClusterStatus now, string node) =>
        now.RecentEvents.FirstOrDefault(e => e.Node == node && e.Kind == EventKind.RevisionRefused
            && e.Data.GetValueOrDefault("revision") == before.Revision.ToString(CultureInfo.InvariantCulture)) is { } refused
            ? (Sentence)$"{node} rejected the revision: {KeyedText.OrLegacy(refused.Data.GetValueOrDefault("reason"))}"
            : null;

    private static Sentence? OfNode(TrialBaseline before, NodeStatus node)
    {
        var report = node.Report!;
        if (before.Quorate.Contains(node.Name, StringComparer.Ordinal) && !report.Membership.Quorate)
            return $"{node.Name} has lost quorum";
        var lost = before.Peers[node.Name].Where(p => !report.Peers.Any(now => now.Node == p && now.Up)).ToList();
        if (lost.Count > 0)
            return $"heartbeats from {string.Join(", ", lost)} no longer reach {node.Name}";
        return report.Groups.FirstOrDefault(g => g.State == GroupState.Blocked) is { } blocked
            ? (Sentence)$"{blocked.Group} cannot be stopped on {node.Name}: {KeyedText.OrLegacy(blocked.Error)}"
            : null;
    }

    private static Sentence? OfCluster(TrialBaseline before, ClusterView view, List<NodeStatus> there)
    {
        if (before.Running.FirstOrDefault(group => view.OwnerOf(group) is null) is { } stopped)
            return NotRunning(stopped, there);
        var checks = there.SelectMany(n => n.Report!.Checks).ToLookup(c => c.Service, c => c.State, StringComparer.Ordinal);
        return before.Served.FirstOrDefault(s => checks.Contains(s) && !checks[s].Contains(CheckState.Up)) is { } dark ? (Sentence)$"no real server of {dark} answers" : null;
    }

    /// <summary>Names the newest failure, because the rollback may remove the resource, and its error with it.</summary>
    private static Sentence NotRunning(string name, List<NodeStatus> nodes)
    {
        var failures = from node in nodes
                       from state in node.Report!.Groups
                       where state.Group == name
                       let last = LastFailure(node.Report!, state)
                       let resource = last?.Resource ?? state.FailedResource
                       where resource is not null && (last?.Detail ?? state.Error) is not null
                       orderby last?.Since descending
                       select (Node: node.Name, Resource: resource, Error: KeyedText.OrLegacy(last?.Detail ?? state.Error));
        if (failures.ToList() is not [var newest, ..])
            return $"{name} is not running on any node";
        return $"{name} is not running on any node; its resource {newest.Resource} failed on {newest.Node} ({newest.Error})";
    }

    /// <summary>A failed start is counted only after the stop that follows it, which may take longer than the rollout waits.</summary>
    private static ResourceReport? LastFailure(NodeReport report, GroupReport state) => report.ResourceFailures?
        .Where(f => f.Group == state.Group && (f.Resource == state.FailedResource || report.At - f.Since < TimeSpan.FromMinutes(1)))
        .MaxBy(f => f.Since);
}
