using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Topologies;

/// <summary>
/// An agent of the first release refuses a topology with anything that it does not know, and goes on acting on the old one. It also cannot
/// read heartbeats with more than 64 groups, and would declare their senders dead.
/// </summary>
public static class OlderAgents
{
    private const int FirstLimit = 64;

    private static readonly Version FirstRouted = new(0, 3);

    /// <summary>Why the cluster may not take this change yet; null: it may.</summary>
    public static PortalError? Refusal(ClusterTopology before, ClusterTopology after, ClusterStatus status)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(after);
        ArgumentNullException.ThrowIfNull(status);
        return TooManyGroups(before, after, status) ?? Unreadable(before, after, status) ?? Unrouted(before, after, status);
    }

    private static PortalError? Unrouted(ClusterTopology before, ClusterTopology after, ClusterStatus status)
    {
        var older = status.Nodes.Where(n => n.Enrolled && Version.TryParse(n.Report?.AgentVersion, out var its) && its < FirstRouted)
            .Select(n => n.Name).ToList();
        return older.Count == 0 || NamesRouting(before) || !NamesRouting(after) ? null
            : PortalError.Of(Codes.Conflict, $"Older agents cannot read routing or routed. Upgrade {string.Join(", ", older)} first.");

        static bool NamesRouting(ClusterTopology topology) => topology.Routing is not null
            || topology.Groups.Any(group => group.Resources.Any(resource => resource is IpResource { Routed: not null }));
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
