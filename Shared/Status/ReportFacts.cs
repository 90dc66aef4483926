using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>What a single report means. Whether it is still current is for <see cref="ClusterView"/> to say.</summary>
public static class ReportFacts
{
    /// <summary>Nothing of the group runs on the node. An agent reports a failure only after a proven stop.</summary>
    public static bool IsIdle(this GroupState state) => state is GroupState.Stopped or GroupState.Failed;

    /// <summary>Also during a retry, which resets the fail count. A failed append is no failure of the group.</summary>
    public static bool HasFailed(this GroupReport report) =>
        report is { FailCount: > 0 } or { RunsUpTo: null, State: GroupState.Failed } or { RunsUpTo: null, Error: not null };

    public static bool MayBeFirewall(this TestFailure? failure) => failure is TestFailure.Unreachable or TestFailure.Refused;

    /// <summary>A cleanup has something to clear. A failed stop blocks the group without raising its fail count.</summary>
    public static bool NeedsCleanup(this GroupReport report) =>
        report.HasFailed() || report is { State: GroupState.Blocked } or { CopyAdopted: true };

    public static bool Runs(this NodeReport report, string group)
    {
        return report.Groups.Any(g => g.Group == group && g.State == GroupState.Started);
    }

    /// <summary>How many of a running group's resources, counted from the first, are in service.</summary>
    public static int InService(this GroupReport report, Group declared)
    {
        return Math.Min(declared.Resources.Count, declared.Resources.TakeWhile(resource => resource.Name != report.RunsUpTo).Count() + 1);
    }

    /// <summary>The resources of a running group that are in service, which inserted VIPs need not be.</summary>
    public static IEnumerable<Resource> ResourcesInService(this GroupReport report, Group declared) =>
        declared.Resources.Take(report.InService(declared)).ExceptBy(report.MissingVips ?? [], r => r.Name, StringComparer.Ordinal);

    /// <summary>The VIPs that are set and open in the VIP filter.</summary>
    public static IEnumerable<string> HeldAddresses(this NodeReport report)
    {
        return report.Addresses.Where(a => a is { Set: true, GateOpen: true }).Select(a => a.Address);
    }

    public static bool IsObserving(this NodeReport report) => report is { CutOver.Observing: true };

    /// <summary>The topology allows the node, but its present state does not.</summary>
    public static bool IsUnfit(this CandidateReport candidate) =>
        candidate is { Verdict: "ruled-out", Reason: "standby" or "maintenance" or "failed" or "condition" or "host" or "ping-lost" };

    /// <summary>The mark of a node that has yielded a group, which a cleanup clears.</summary>
    public static bool IsYield(this ConditionReport condition) =>
        condition is { Kind: ConditionReport.ServedKind } or { Kind: ConditionReport.DeliveryKind, Name: ConditionReport.DeliveryKind };

    /// <summary>Why a router or a cloud does not, or would not, send the group's traffic to the node; null: no fault is known.</summary>
    public static ConditionReport? DeliveryFault(this NodeReport report, string group)
    {
        return report.Conditions.FirstOrDefault(c =>
            c.Group == group && c is { RulesOut: true, Kind: ConditionReport.RoutingKind or ConditionReport.DeliveryKind });
    }

    /// <summary>The node has something that a cleanup of the group clears.</summary>
    public static bool NeedsCleanup(this NodeReport report, string group)
    {
        return report.Groups.Any(g => g.Group == group && g.NeedsCleanup())
            || report.Conditions.Any(c => c.Group == group && c.IsYield())
            || (report.Observations ?? []).Any(seen => seen.Group == group && seen.Owner is not null && seen.Failure.MayBeFirewall())
            || (report.PortTests ?? []).Any(test => test.Group == group && test.MayOpenLater == true)
            || (report.Traffic ?? []).Any(port => port.LostRoute is not null && port.Group == group)
            || report.Warnings.Any(warning => NodeWarning.CodeOf(warning) == NodeWarning.Flapping && GroupOfFlap(warning) == group);
    }

    internal static string GroupOfFlap(string warning) => NodeWarning.DetailOf(warning).Split('/', 2)[0];

    internal static bool Warns(this NodeReport report, string code) => report.Warnings.Any(warning => NodeWarning.CodeOf(warning) == code);
}
