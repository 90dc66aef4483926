using System.Globalization;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Alerts;

/// <summary>The faults that one snapshot shows. A node that only the portal cannot hear is no fault of the cluster.</summary>
public static class AlertConditions
{
    public const string Silent = "cluster-silent";
    public const string RevisionUnknown = "revision-unknown";

    public static IReadOnlyList<ClusterAlert> Of(ClusterStatus status, DateTimeOffset now, int silenceSeconds)
    {
        ArgumentNullException.ThrowIfNull(status);
        var fresh = status.Nodes.Where(n => Freshness.IsFresh(n, now)).Select(n => n.Report!).ToList();
        var faults = new List<ClusterAlert>();
        if (status.UnknownRevisions.Count > 0)
            faults.Add(Fault(RevisionUnknown, "", ("nodes", Names(status.UnknownRevisions.Select(u => u.Node)))));
        else if (fresh.Count == 0 && status.Nodes.Any(n => n.Enrolled))
            faults.Add(Fault(Silent, "", ("seconds", silenceSeconds.ToString(CultureInfo.InvariantCulture))));
        if (fresh.Count == 0)
            return faults;

        // Until the cut-over, the predecessor runs the groups and the agents form no cluster.
        if (fresh.RemoveAll(r => r.CutOver is { Observing: true }) > 0 && !fresh.Exists(r => r.Membership.Quorate))
            return faults;

        var quorate = fresh.FindAll(r => r.Membership.Quorate);
        var members = (quorate.Count > 0 ? quorate : fresh).SelectMany(r => r.Membership.Partition).ToHashSet(StringComparer.Ordinal);
        var hearsAllMembers = members.IsSubsetOf(fresh.Select(r => r.Node));
        faults.AddRange(Watched(status)
            .Select(g => OfGroup(g.Name, fresh, hearsAllMembers || quorate.Count == 0)).OfType<ClusterAlert>());
        faults.AddRange(status.Nodes.Where(n => n.Enrolled && !members.Contains(n.Name)).Select(n => Fault("node-lost", n.Name)));
        faults.AddRange(NodeFaults.Of(fresh).Select(OfNode));
        if (Coordination.HeldUpBy(status.Topology, fresh) is [_, ..] suspects)
            faults.Add(Fault(Coordination.Missing, "", ("nodes", Names(suspects))));
        faults.AddRange(fresh
            .SelectMany(r =>
            r.Peers.Where(p => p.Up).SelectMany(p => p.Paths).Where(p => p.State is PathState.Down or PathState.ReceiveOnly)
                .Select(p => (p.Path, r.Node)))
            .Where(p => status.Topology.Paths.Any(declared => declared.Name == p.Path))
            .GroupBy(p => p.Path, p => p.Node, StringComparer.Ordinal).Select(p => Fault("path-down", p.Key, ("nodes", Names(p)))));
        return faults;
    }

    /// <summary>The groups that should run. Disabling a group's first resource disables the group.</summary>
    internal static IEnumerable<Group> Watched(ClusterStatus status) =>
        EnabledResources.Of(status.Topology).Groups.Where(g => g is { Disabled: false, Unmanaged: not true, Resources.Count: > 0 });

    internal static bool IsUnfit(CandidateReport candidate) =>
        candidate is { Verdict: "ruled-out", Reason: "standby" or "maintenance" or "failed" or "condition" or "host" or "ping-lost" };

    /// <param name="seesOwners">No node that the portal cannot hear may be running the group.</param>
    private static ClusterAlert? OfGroup(string group, List<NodeReport> fresh, bool seesOwners)
    {
        var plan = fresh.OrderByDescending(r => r.Membership.Quorate).SelectMany(r => r.Placement).FirstOrDefault(p => p.Group == group);
        var states = fresh.SelectMany(r => r.Groups).Where(g => g.Group == group).Select(g => g.State).ToList();
        if (states.Contains(GroupState.Blocked))
            return Fault("group-blocked", group, ("waiting", "cleanup"));
        if (states.Contains(GroupState.Started))
            return WithoutStandby(group, plan);
        if (AlertingEvents.NeedsOperator(plan?.WaitingFor))
            return Fault("group-blocked", group, ("waiting", plan!.WaitingFor!));
        var waiting = plan?.WaitingFor ?? (fresh.Exists(r => r.Membership.Quorate) ? null : "quorum");
        return waiting is not null || seesOwners ? Fault("group-down", group, ("waiting", waiting ?? "start")) : null;
    }

    /// <summary>Nodes that are away have an alert of their own, and those that the topology rules out were never standbys.</summary>
    private static ClusterAlert? WithoutStandby(string group, PlacementReport? plan)
    {
        if (plan is null || plan.Candidates.Count(c => c.Verdict != "ruled-out") != 1)
            return null;
        var unfit = plan.Candidates.Where(IsUnfit).Select(c => c.Node).ToList();
        return unfit.Count > 0 ? Fault("no-standby", group, ("nodes", Names(unfit))) : null;
    }

    private static ClusterAlert OfNode(NodeFault fault) =>
        Fault(NodeFaults.Reason, fault.Node, ("fault", fault.Code), ("warning", fault.Warning)) with { Kind = fault.Code };

    private static string Names(IEnumerable<string> nodes) => string.Join(", ", nodes.Distinct(StringComparer.Ordinal));

    private static ClusterAlert Fault(string kind, string subject, params (string Name, string Value)[] more) => new(
        kind, subject, default, more.Concat([("reason", kind), ("subject", subject)]).ToDictionary(StringComparer.Ordinal));
}
