using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>How long <see cref="ServiceWatch"/> looks before it decides.</summary>
internal static class SettlingTimes
{
    private const long MarginMs = 700;
    private const long LongestMs = 60_000;

    /// <summary>An agent takes a ping group for lost after three rounds.</summary>
    private const long PingMs = 3_000;

    /// <summary>Until the slowest of the changed settings would have shown a mistake.</summary>
    public static TimeSpan Quiet(ClusterTopology after, TopologyPlan plan) => Bounded(plan.Changes.SelectMany(change =>
        change.Pointer.Split('/') switch
        {
            [_, "paths", ..] or [_, "nodes", _, "addresses" or "interfaces", ..] => [after.Timing.DeadtimeMs],
            [_, "quorum" or "pingGroups", ..] when after.PingGroups.Count > 0 => [after.Timing.DeadtimeMs + PingMs],

            // A condition without a caveat has passed its trial on every node.
            [_, "groups", var group, "conditions", ..] when plan.Caveats.Count > 0 => after.Groups.Where(g => g.Name == group)
                .SelectMany(GroupConditions.Of).Select(c => c.Fall * (long)Math.Max(c.IntervalMs, c.Timeout.TotalMilliseconds)),
            [_, "groups", _, "resources", var name, ..] => after.Groups.SelectMany(group => group.Resources)
                .Where(resource => resource.Name == name && !resource.EndsWithLease).Select(resource => (long)resource.MonitorIntervalMs),
            [_, "groups", var renamed] => after.Groups.Where(group => group.Name == renamed).SelectMany(group => group.Resources)
                .Where(r => !r.EndsWithLease && plan.Impacts.Any(impact => impact.Subject == r.Name))
                    .Select(r => (long)r.MonitorIntervalMs),
            [_, "virtualServices", var name, .. var rest] when rest is ["check", ..] or [_, _, "check", ..]
                || plan.Problems.Any(problem => problem.Code == DraftFinding.CheckFails) => after.VirtualServices
                .Where(service => service.Name == name).SelectMany(ChecksOf)
                .Select(check => ((long)check.FailureCount * check.IntervalMs) + check.TimeoutMs),
            _ => Enumerable.Empty<long>(),
        }).DefaultIfEmpty().Max());

    /// <summary>How long an outage may last while no node starts or stops anything.</summary>
    public static TimeSpan Grace(ClusterTopology after, TopologyPlan plan, List<GroupView> down)
    {
        // What restarts or moves may be what a condition or a health check asks for, and those then need their time to pass again.
        var interrupts = plan.Impacts.Any(impact => impact.To is not null);
        if (!interrupts && down.Exists(IsHopeless))
            return Bounded(0);
        // A database is promoted, and a cloud or a router follows a VIP, in its own time.
        var isSlow = down.Exists(group => group.Declared.Resources.Any(resource => resource is PrimaryResource))
            || (down is [] && after.Groups.Any(group => group.DeliveredVips().Any()));
        var riseMs = down.SelectMany(group => GroupConditions.Of(group.Declared)).Select(c => (long)c.Rise * c.IntervalMs)
            .Concat(after.VirtualServices.Where(_ => interrupts && down is []).SelectMany(ChecksOf)
                .Select(check => ((long)check.RecoveryCount * check.IntervalMs) + check.TimeoutMs));
        return Bounded(isSlow ? LongestMs : (2L * after.Timing.DeadtimeMs) + riseMs.DefaultIfEmpty().Max());
    }

    private static IEnumerable<HealthCheck> ChecksOf(VirtualService service) => service.RealServers.Select(s => s.Check ?? service.Check);

    /// <summary>No node may run it, and it depends on nothing that is still to come.</summary>
    public static bool IsHopeless(GroupView group) => group is { Plan.WaitingFor: WaitReasons.NoCandidate, Declared.Constraints: [] }
        && !group.Declared.Resources.Any(resource => resource is PrimaryResource)
        && !GroupConditions.Of(group.Declared).Any(condition => condition.InitFail);

    private static TimeSpan Bounded(long ms) => TimeSpan.FromMilliseconds(Math.Min(ms, LongestMs) + MarginMs);
}
