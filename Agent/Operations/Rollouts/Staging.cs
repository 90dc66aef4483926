using System.Text.Json.Serialization;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

[JsonConverter(typeof(JsonStringEnumConverter<RolloutOrder>))]
internal enum RolloutOrder
{
    /// <summary>Idle nodes, then owners one by one, then the nodes that the change ties together.</summary>
    Gradual,

    /// <summary>No node acts on the change, so nothing is watched.</summary>
    Immediate,

    /// <summary>Only virtual services change: the standbys, then the owners, each until their checks have a result.</summary>
    Services,

    /// <summary>Nodes with different revisions could not work together, so all get it at once.</summary>
    Together,

    /// <summary>As together, after one spare node has shown that it can open the new heartbeat paths.</summary>
    PathsFirst,
}

/// <summary>How a change is divided into stages. It is stored with the rollout, because another portal may continue that.</summary>
internal sealed record Staging : Alterations
{
    /// <summary>The longest wait for a first monitor or health check.</summary>
    private const int LongestWatchMs = 120_000;

    /// <summary>A monitor or check needs time to run, and its report to arrive.</summary>
    private const int MarginMs = 2_000;

    /// <summary>An agent forgets its retries once a group has run this long.</summary>
    private const int RecentMs = 60_000;

    public RolloutOrder Order { get; init; }

    /// <value>Groups may move, start or stop, so the coordinator and all owners get the revision together.</value>
    public bool Placement { get; init; }

    /// <value>The nodes that the revision removes.</value>
    public IReadOnlyList<string> Leaving { get; init; } = [];

    /// <value>The node that would coordinate by the new priorities, if they make it another one.</value>
    public string? NextCoordinator { get; init; }

    /// <value>Until every altered health check has run once.</value>
    public TimeSpan FirstChecks { get; init; }

    /// <value>From their start until every new or altered resource has been monitored once.</value>
    public TimeSpan FirstMonitors { get; init; }

    /// <value>Why it cannot be staged; null: it can.</value>
    [JsonIgnore]
    public Sentence? Obstacle { get; init; }

    public static Staging Of(ClusterView view, TopologyDelta delta)
    {
        var (before, after, services) = (delta.Before, delta.After, delta.Services());
        var obstacle = delta.ChangesCluster ? ObstacleOf(view, delta) : null;
        var (was, next) = (Foremost(view, before), Foremost(view, after));
        return new()
        {
            Order = obstacle is not null ? (MayTryPaths(view, delta) ? RolloutOrder.PathsFirst : RolloutOrder.Together)
                : delta.ChangesCluster ? RolloutOrder.Gradual
                : services.Count > 0 || before.VirtualServices.Count != after.VirtualServices.Count ? RolloutOrder.Services
                : RolloutOrder.Immediate,
            Obstacle = obstacle,
            Groups = [.. delta.Groups],
            Resources = [.. delta.Resources.Select(resource => resource.Name)],
            Services = [.. services.Select(service => service.Name)],
            FenceDevices = [.. delta.FenceDevices()],
            Placement = delta.ChangesPlacement(),
            Leaving = [.. before.Nodes.Select(n => n.Name).Except(after.Nodes.Select(n => n.Name), StringComparer.Ordinal)],
            NextCoordinator = next == was ? null : next,
            FirstChecks = Longest(delta.Checks(services).Select(check => (long)check.IntervalMs + check.TimeoutMs)),
            FirstMonitors = Longest(delta.Resources.Where(r => !r.EndsWithLease && r.MonitorIntervalMs > 0)
                .Select(r => (long)r.MonitorIntervalMs)),
        };
    }

    private static Sentence? ObstacleOf(ClusterView view, TopologyDelta delta)
    {
        var (before, after) = (delta.Before, delta.After);
        if (!delta.KeepsPath())
            return $"it changes every heartbeat path";
        if (VoterSet.Differs(before, after) || before.Nodes.Any(old => after.Nodes.All(node => node.Name != old.Name)))
            return $"it changes the members or the quorum rule";
        var (was, now) = (before.Timing, after.Timing);
        if (was != now && 2L * Math.Max(was.KeepaliveMs, now.KeepaliveMs) > Math.Min(was.DeadtimeMs, now.DeadtimeMs))
            return $"nodes with the old and the new timing would declare each other dead";
        if (delta.CloneChanges().FirstOrDefault() is { } cloned)
            return $"nodes would disagree on whether {cloned} is a clone";
        if (delta.ChangesScores())
            return $"it changes ping groups or the weights of conditions, which compare the nodes with each other";
        var placement = delta.ChangesPlacement();
        return view.Groups.FirstOrDefault(group => (placement || delta.Groups.Contains(group.Name))
            && IsFailing(view, group)) is { } failing
            ? (Sentence)$"{failing.Name} is down or failing, and stages would delay its repair"
            : null;
    }

    /// <summary>A group that fails again and again runs in between.</summary>
    private static bool IsFailing(ClusterView view, GroupView group) =>
        view.Problems.Any(problem => problem.Code is ProblemCode.GroupDown or ProblemCode.GroupBlocked && problem.Subject == group.Name)
        || group.Reports.Any(r => view.ReportOf(r.Node)!.UptimeMs - r.Report.FailedAtUptimeMs < RecentMs);

    /// <summary>The node that tries them is cut off meanwhile. It must not be fenced for that, nor start anything by itself.</summary>
    private static bool MayTryPaths(ClusterView view, TopologyDelta delta) =>
        !delta.KeepsPath() && !VoterSet.Differs(delta.Before, delta.After) && view.HasQuorum && delta.Before is
        {
            Quorum: { Policy: QuorumPolicy.Majority or QuorumPolicy.Witness, NoQuorum: NoQuorumPolicy.Stop },
            FenceDevices.Count: 0,
        };

    private static string? Foremost(ClusterView view, ClusterTopology topology) => topology.Nodes
        .Where(node => view.IsReporting(node.Name) && node.Name != topology.Quorum.Witness)
        .OrderByDescending(node => node.Priority).ThenBy(node => node.Name, StringComparer.Ordinal).FirstOrDefault()?.Name;

    private static TimeSpan Longest(IEnumerable<long> waitsMs) =>
        TimeSpan.FromMilliseconds(waitsMs.Select(ms => Math.Min(ms, LongestWatchMs) + MarginMs).DefaultIfEmpty().Max());
}
