using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>
/// Follows a saved change until its purpose is met: the nodes have applied it, what it stops has stopped, and what it adds runs.
/// <see cref="ServiceWatch"/> looks after what ran before. It has no clock and no I/O.
/// </summary>
public sealed class ChangeGoal(ClusterView before, TopologyPlan plan, long revision)
{
    /// <summary>Beyond the deadtime. Reports are late, and a check that has just begun to pass needs a few rounds.</summary>
    private static readonly TimeSpan ForFault = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ForWait = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    private TimeSpan? _stalledSince;
    private TimeSpan? _faultySince;

    private enum Prospect
    {
        /// <summary>An agent starts or stops it, within a limit of its own.</summary>
        UnderWay,
        Waiting,

        /// <summary>Time alone will hardly change it.</summary>
        Faulty,
    }

    public GroupGoal? Named { get; init; }

    /// <summary>The nodes have nothing to do for a change of words or recipients.</summary>
    private bool NeedsNodes =>
        Named is not null || plan.Changes.Any(change => change.Pointer.Split('/') is not [_, "description" or "alerts", ..]);

    private HashSet<(string, string)> EarlierParts =>
        field ??= [.. before.Groups.Where(group => !group.Enabled.Disabled).SelectMany(PartsOf)];

    /// <param name="age">Of the wait.</param>
    /// <returns>What is still missing, which is null if the purpose is met; and whether waiting for it is useless.</returns>
    public (Sentence? Missing, bool HasFailed) Next(ClusterView now, TimeSpan age)
    {
        if ((Unapplied(now) ?? Reversed(now) ?? Unstopped(now) ?? Unstarted(now)) is not { } pending)
            return (null, false);
        if (pending.Prospect == Prospect.UnderWay)
        {
            _stalledSince = null;
            _faultySince = null;
            return (pending.Text, age > Longest);
        }

        _stalledSince ??= age;
        if (pending.Prospect == Prospect.Waiting)
            return (pending.Text, age - _stalledSince > ForWait);
        _faultySince ??= age;
        return (pending.Text, age - _faultySince > ForFault + TimeSpan.FromMilliseconds(now.Status.Topology.Timing.DeadtimeMs));
    }

    private static IEnumerable<(string, string)> PartsOf(GroupView group) => ServedParts.PartsOf(group.Enabled.Resources);

    /// <summary>A node outside a quorum has lost its lease, and gets the revision when it returns.</summary>
    private static IEnumerable<string> Silent(ClusterView now) => now.Status.Nodes
        .Where(node => node.Enrolled && !now.IsReporting(node.Name) && (!now.HasQuorum || now.Members.Contains(node.Name)))
        .Select(node => node.Name);

    private static Pending? FailedStop(ClusterView now, string node, GroupReport report)
    {
        var prospect = now.Status.Topology.FenceDevices.Count > 0 ? Prospect.Waiting : Prospect.Faulty;
        return report.State == GroupState.Blocked
            ? new($"{report.Group} failed to stop on {node}: {Sentence.Reported(report.Error)}", prospect)
            : null;
    }

    /// <summary>A group that is removed while nothing may touch it is meant to be left running.</summary>
    private static Pending? StillRunning(ClusterView now, GroupView old, NodeReport node, GroupReport report)
    {
        var group = now.Group(old.Name);
        if (report.State == GroupState.Stopping)
            return new($"{old.Name} still runs on {node.Node}", Prospect.UnderWay);
        if ((group ?? old).Declared.Unmanaged == true)
            return group is null ? null : new($"{old.Name} is unmanaged, so it still runs on {node.Node}.", Prospect.Faulty);
        if (node.Membership.Maintenance)
            return group is null ? null : new($"{node.Node} is in maintenance, so {old.Name} still runs there.", Prospect.Faulty);
        return FailedStop(now, node.Node, report) ?? new($"{old.Name} still runs on {node.Node}", Prospect.Waiting);
    }

    /// <summary>For a group that keeps running without some of its resources.</summary>
    private static Pending? StillShrinking(ClusterView now, GroupView group, string node, GroupReport report)
    {
        if (report.DeferredEdit is not null)
            return Deferred(group);
        var hasSurplus = report is { RunsUpTo: { } last, DeferredEdit: null, Error: null, MissingVips: null }
            && group.Enabled.Resources is [.., var final] && final.Name == last;
        return hasSurplus || report.State == GroupState.Stopping
            ? new($"{group.Name} is still stopping resources on {node}", Prospect.UnderWay)
            : FailedStop(now, node, report);
    }

    private static Pending Deferred(GroupView group) =>
        new($"{group.Name} keeps its previous resources until the cluster manages it again.", Prospect.Faulty);

    /// <summary>An owner lists all VIPs of its revision, also those that it still probes.</summary>
    private static bool Runs(ClusterView now, GroupView group, List<(string Kind, string Subject)> parts)
    {
        var listed = group.Owners.SelectMany(owner => now.ReportOf(owner)!.Addresses).Select(known => known.Address);
        var unheld = listed.Where(address => !now.HoldersOf(address).Any()).Select(address => (ImpactKind.Vip, address));
        return group.Owners.Count > 0 && !parts.Except(ServedParts.Running(group).Except(unheld)).Any();
    }

    private static bool IsHopeless(ClusterView now, GroupView group)
    {
        if (group.Plan is { WaitingFor: WaitReasons.Dependency, WaitingOn: { } needed })
            return now.Group(needed)?.Enabled.Disabled == true;
        return !group.IsWanted || WaitReasons.WaitsForOperator(group.Plan) || SettlingTimes.IsHopeless(group);
    }

    private Pending? Unapplied(ClusterView now)
    {
        if (now.Reports.Count == 0)
            return NeedsNodes ? new($"no agent reports", before.Reports.Count == 0 ? Prospect.Faulty : Prospect.Waiting) : null;
        var members = now.Reports.Where(report => !report.IsObserving());
        if (members.FirstOrDefault(report => Math.Min(report.RevisionNumber, now.Status.Cluster.Revision) < revision) is { } late)
            return new($"{late.Node} has not applied the revision yet", Prospect.Waiting);
        var silent = NeedsNodes ? Silent(now).FirstOrDefault(before.IsReporting) : null;
        return silent is null ? null : new($"{silent} is not reporting", Prospect.Waiting);
    }

    private Pending? Reversed(ClusterView now) => Named is { } named && now.Group(named.Group)?.Declared.Disabled != !named.Runs
        ? new($"a later change has started, stopped or removed {named.Group}", Prospect.Faulty)
        : null;

    private Pending? Unstopped(ClusterView now)
    {
        var wanted = now.Groups.Where(group => !group.Enabled.Disabled).SelectMany(PartsOf).ToHashSet();
        return before.Groups
            .Where(old => !old.Enabled.Disabled || now.Group(old.Name) is null || Named == new GroupGoal(old.Name, Runs: false))
            .Select(old => Unstopped(now, old, wanted)).FirstOrDefault(pending => pending is not null);
    }

    private Pending? Unstopped(ClusterView now, GroupView old, HashSet<(string, string)> wanted)
    {
        var group = now.Group(old.Name);
        if (group is { Enabled.Disabled: false })
        {
            var shrinking = PartsOf(old).All(wanted.Contains) ? [] : group.Reports;
            return shrinking.Select(on => StillShrinking(now, group, on.Node, on.Report)).FirstOrDefault(pending => pending is not null);
        }

        var running = from node in now.Reports
                      from report in node.Groups
                      where report.Group == old.Name && !report.State.IsIdle()
                      select StillRunning(now, old, node, report);
        return running.FirstOrDefault(pending => pending is not null) ?? (group is null ? null : Unseen(now, old));
    }

    /// <summary>The reports prove a stop only if no other node can be running the group.</summary>
    private Pending? Unseen(ClusterView now, GroupView old)
    {
        var isLocated = old is { Owners.Count: > 0, Declared.OnEveryMember: false } && before.HasQuorum;
        if (!isLocated && Silent(now).FirstOrDefault() is { } silent)
            return new($"{silent} is not reporting", Prospect.Faulty);
        var unfenced = new[] { old.Plan, now.Group(old.Name)?.Plan }.OfType<PlacementReport>()
            .FirstOrDefault(one => one is { WaitingFor: WaitReasons.Fencing, WaitingOn: { } lost } && !now.IsReporting(lost));
        return unfenced is null ? null : new($"{old.Name}: {PlacementWords.WaitReason(unfenced)!}", Prospect.Faulty);
    }

    private Pending? Unstarted(ClusterView now) => now.Groups
        .Where(group => PartsToStart(group) is { } parts && (!Runs(now, group, parts) || AwaitsEdit(group)))
        .Select(group => WhyUnstarted(now, group)).MinBy(pending => pending.Prospect);

    /// <summary>Its owner is in maintenance, and reports the resources that it had before as the whole group.</summary>
    private bool AwaitsEdit(GroupView group) =>
        Named?.Group != group.Name && group.Reports.Any(on => on.Report.DeferredEdit is not null);

    /// <summary>Null: nothing is expected of the group. An announced stop has consent.</summary>
    private List<(string Kind, string Subject)>? PartsToStart(GroupView group)
    {
        if (Named == new GroupGoal(group.Name, Runs: true))
            return [.. PartsOf(group)];
        if (!group.IsWanted || !before.HasQuorum)
            return null;
        if (plan.Impacts.Any(impact => impact.Effect == ImpactEffect.Stop && impact.Group == group.Name && IsKept(impact)))
            return null;
        var added = PartsOf(group).Where(part => !EarlierParts.Contains(part)).ToList();
        return added.Count > 0 ? added : null;

        bool IsKept(Impact impact) => PartsOf(group).Contains((impact.Kind, impact.Subject));
    }

    private Pending WhyUnstarted(ClusterView now, GroupView group)
    {
        if (AwaitsEdit(group))
            return Deferred(group);
        var owners = group.Owners.Select(owner => now.ReportOf(owner)!);
        var obstacle = owners.SelectMany(owner => owner.Conditions, (owner, condition) => (owner.Node, Condition: condition))
            .FirstOrDefault(on => on.Condition is { RulesOut: true, Kind: ConditionReport.HostKind } && on.Condition.Group == group.Name);
        if (obstacle.Condition is { } lack)
        {
            var detail = Sentence.Reported(lack.Detail);
            return new($"{group.Name} failed to start on {obstacle.Node}, at resource {lack.Name}: {detail}", Prospect.Faulty);
        }

        var busy = group.Reports.Where(on => on.Report.State is GroupState.Starting or GroupState.Stopping).ToList();
        if (busy.Find(on => !HasFailed(on.Node, on.Report)).Node is { } starter)
            return new($"{group.Name} is still starting on {starter}", Prospect.UnderWay);
        if (group.Reports.FirstOrDefault(on => HasFailed(on.Node, on.Report) && on.Report.Error is not null) is (var node, { } failed))
        {
            var prospect = busy.Count == 0 ? Prospect.Faulty : Prospect.Waiting;
            return new($"{group.Name} failed to start on {node}: {Sentence.Reported(failed.Error)}", prospect);
        }

        Sentence missing = $"{group.Name} does not run completely yet";
        var reason = group.Plan is null ? null : PlacementWords.WaitReason(group.Plan);
        return new(reason is null ? missing : $"{missing}: {reason}", IsHopeless(now, group) ? Prospect.Faulty : Prospect.Waiting);
    }

    /// <summary>Since the change.</summary>
    private bool HasFailed(string node, GroupReport report)
    {
        var earlier = before.ReportOf(node)?.Groups.FirstOrDefault(one => one.Group == report.Group);
        return report.FailCount > (earlier?.FailCount ?? 0) || report.Failures > (earlier?.Failures ?? 0);
    }

    private sealed record Pending(Sentence Text, Prospect Prospect);
}
