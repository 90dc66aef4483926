using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>
/// An agent of the first release refuses a topology with anything that it does not know, and goes on acting on the old one. It also cannot
/// read heartbeats with more than 64 groups, and would declare their senders dead.
/// </summary>
public static class OlderAgents
{
    private const int FirstLimit = 64;

    private static readonly Version Third = new(0, 3, 0);
    private static readonly Version Sixth = new(0, 6, 0);
    private static readonly Version Seventh = new(0, 7, 0);

    /// <summary>Why the cluster may not take this change yet; null: it may.</summary>
    public static PortalError? Refusal(ClusterTopology before, ClusterTopology after, ClusterStatus status)
    {
        return TooManyGroups(before, after, status)
            ?? Unreadable(before, after, status)
            ?? TooNew(before, after, status, Third, NewInThird)
            ?? NewInFourth(before, after, status)
            ?? TooNew(before, after, status, Sixth, NewInSixth)
            ?? TooNew(before, after, status, Seventh, NewInSeventh);
    }

    private static IEnumerable<string> NewInSeventh(ClusterTopology topology)
    {
        if (topology.Incomplete == true)
            yield return "incomplete";
        if (topology.Timing.HoldMs is not null)
            yield return "holdMs";
        if (topology.Groups.SelectMany(group => group.Resources).Any(resource => resource is OcfResource { CommitAlone: not null }))
            yield return "commitAlone";
        if (topology.Alerts.Command is not null)
            yield return "alerts.command";
        if (topology.VirtualServices.SelectMany(service => service.RealServers).Any(server => server.SelfTest is not null))
            yield return "selfTest";
        if (topology.Groups.SelectMany(group => group.Conditions ?? []).Any(condition => condition is CheckCondition))
            yield return "kind: check";
    }

    private static IEnumerable<string> NewInSixth(ClusterTopology topology)
    {
        if (topology.Groups.SelectMany(group => group.Resources).Any(resource => resource is DirectorResource { Timeouts: not null }))
            yield return "timeouts";
        if (topology.Nodes.Any(node => node.OutOfService is not null))
            yield return "outOfService";
    }

    private static PortalError? NewInFourth(ClusterTopology before, ClusterTopology after, ClusterStatus status)
    {
        var older = status.Nodes.Where(n => n is { Enrolled: true, Report.Observations: null }).Select(n => n.Name).ToList();
        var added = older.Count == 0 ? "" : string.Join(", ", Fields(after).Except(Fields(before), StringComparer.Ordinal));
        return added.Length == 0 ? null
            : PortalError.Of(Codes.Conflict, $"Agents older than 0.4.0 cannot read {added}. Upgrade {string.Join(", ", older)} first.");

        static IEnumerable<string> Fields(ClusterTopology topology)
        {
            if (ClientCheck.IsIn(topology))
                yield return "clientCheck";
            if (topology.Groups.Any(group => group.MoveWhenNotServed is not null))
                yield return "moveWhenNotServed";
            if (topology.Groups.Any(group => group.Conditions?.Any(condition => condition.Leader is not null) == true))
                yield return "leader";
            if (topology.Groups.Any(group => group.Conditions?.Any(condition => condition is PortCondition) == true))
                yield return "kind: tcp, kind: http";
            if (topology.Groups.Any(group => group.Notify?.Any(hook => hook.WaitMs is not null) == true))
                yield return "waitMs";
            if (topology.Groups.Any(group => group.Resources.Any(resource => resource is OcfResource { Coordinated: not null })))
                yield return "coordinated";
            if (topology.Routing?.Daemon == BgpDaemon.Other)
                yield return "daemon: other";
        }
    }

    /// <param name="fieldsOf">Names the fields of a topology that came with the release.</param>
    private static PortalError? TooNew(ClusterTopology before, ClusterTopology after, ClusterStatus status, Version release,
        Func<ClusterTopology, IEnumerable<string>> fieldsOf)
    {
        var older = status.Nodes.Where(n => n.Enrolled && Version.TryParse(n.Report?.AgentVersion, out var its) && its < release)
            .Select(n => n.Name).ToList();
        var added = older.Count == 0 ? "" : string.Join(", ", fieldsOf(after).Except(fieldsOf(before), StringComparer.Ordinal));
        return added.Length == 0 ? null : PortalError.Of(Codes.Conflict,
            $"Agents older than {release.ToString()} cannot read {added}. Upgrade {string.Join(", ", older)} first.");
    }

    private static IEnumerable<string> NewInThird(ClusterTopology topology)
    {
        var vips = topology.Groups.SelectMany(group => group.Resources.OfType<IpResource>()).ToList();
        (string Name, bool IsSet)[] fields =
        [
            ("restart", topology.Groups.Any(group => group.Constraints.Any(constraint => constraint.Restart is not null))),
            ("routing", topology.Routing is not null),
            ("routed", vips.Exists(vip => vip.Routed is not null)),
            ("attach", vips.Exists(vip => vip.Attach is not null)),
            ("virtualMac", vips.Exists(vip => vip.VirtualMac is not null)),
            ("probePort", topology.Groups.Any(group => group.ProbePort is not null)),
            ("trackCarrier", topology.Groups.SelectMany(group => group.Resources)
                .Any(resource => resource is IpResource { TrackCarrier: not null } or RouteResource { TrackCarrier: not null })),
            ("preferences.failback", topology.Groups.Any(group => group.Preferences.Any(p => p.Failback is not null))),
            ("scoreRange", topology.Groups.Any(group => group.ScoreRange is not null)),
        ];
        return fields.Where(one => one.IsSet).Select(one => one.Name);
    }

    /// <summary>A node without a report does not count: a dead one must not block the changes that deal with its loss.</summary>
    private static PortalError? Unreadable(ClusterTopology before, ClusterTopology after, ClusterStatus status)
    {
        var older = status.Nodes.Where(n => n is { Enrolled: true, Report.MaxGroups: null }).Select(n => n.Name).ToList();
        if (older.Count == 0)
            return null;
        var added = FirstReleaseModel.Unknown(after).Except(FirstReleaseModel.Unknown(before), StringComparer.Ordinal).ToList();
        return added.Count == 0 ? null : PortalError.Of(
            Codes.Conflict,
            $"Agents of the first release cannot read {string.Join(", ", added)}. Upgrade {string.Join(", ", older)} first.");
    }

    private static PortalError? TooManyGroups(ClusterTopology before, ClusterTopology after, ClusterStatus status)
    {
        if (before.Groups.Count > FirstLimit || after.Groups.Count <= FirstLimit)
            return null;
        var older = status.Nodes.Where(n => n.Enrolled && (n.Report?.MaxGroups ?? FirstLimit) < after.Groups.Count)
            .Select(n => n.Name).ToList();
        return older.Count == 0 ? null : PortalError.Of(
            Codes.Conflict,
                $"More than {FirstLimit} groups need a current agent on every node. "
                + $"Upgrade and connect {string.Join(", ", older)} first.");
    }
}
