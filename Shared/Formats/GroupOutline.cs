using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>What an import has understood, in one line for each group: its addresses, owner, standby and checks.</summary>
internal static class GroupOutline
{
    private const int MostNames = 6;

    public static IEnumerable<string> Lines(ClusterTopology topology) => topology.Groups
        .Select(group => $"Group {group.Name}: {Contents(group)}; {Placement(topology, group)}; {Checks(topology, group)}.");

    private static string Contents(Group group)
    {
        var addresses = group.Resources.OfType<IpResource>().Select(Address);
        var others = group.Resources.Where(resource => resource is not (IpResource or DirectorResource)).Select(resource => resource.Name);
        return List(addresses.Concat(others).DefaultIfEmpty("no address"));
    }

    private static string Address(IpResource vip) =>
        vip.PrefixLength is { } length ? FormattableString.Invariant($"{vip.Address}/{length}") : vip.Address;

    private static string Placement(ClusterTopology topology, Group group)
    {
        if (group.Disabled)
            return "stopped";
        if (group.Unmanaged == true)
            return "not managed";
        var online = topology.Nodes.Where(node => !node.Standby).Select(node => node.Name);
        var nodes = online.Where(node => MayRun(topology, group, node)).OrderByDescending(Score).ToList();
        if (nodes.Count == 0)
            return "no node may run it";
        if (group.OnEveryMember)
            return $"runs on each of {List(nodes)}";
        if (nodes.Count == 1)
            return $"owner {nodes[0]}, no standby";
        var partners = Partners(topology, group).Where(other => !other.OnEveryMember).Select(other => other.Name).ToList();
        if (partners.Count > 0)
            return $"runs with {List(partners)} on one of {List(nodes)}";
        if (Rivals(group) is [_, ..] rivals)
            return $"runs apart from {List(rivals)} on one of {List(nodes)}";
        if (Score(nodes[0]) == Score(nodes[1]))
            return $"runs on one of {List(nodes)}";
        return $"owner {nodes[0]}, standby {List(nodes.Skip(1))}";

        long Score(string node) => group.ScoreOf(node, HealthyWeight(group, node));
    }

    /// <summary>What the node's conditions add to its score while all is well. A file then holds 0, and adds nothing.</summary>
    private static long HealthyWeight(Group group, string node) => (group.Conditions ?? [])
        .Where(condition => condition is not FileCondition)
        .Where(condition => condition.Nodes.Count == 0 || condition.Nodes.Contains(node, StringComparer.Ordinal))
        .Sum(condition => Math.Max(0L, condition.Reverse ? -condition.Weight : condition.Weight));

    /// <summary>The groups whose nodes this one must avoid.</summary>
    private static List<string> Rivals(Group group) =>
        [.. group.Constraints.Where(tie => tie.Kind == ConstraintKind.Apart).Select(tie => tie.Group)];

    /// <summary>The groups that this one must run with.</summary>
    private static IEnumerable<Group> Partners(ClusterTopology topology, Group group) => group.Constraints
        .Where(tie => tie.Kind == ConstraintKind.With)
        .SelectMany(tie => topology.Groups.Where(other => other.Name == tie.Group));

    private static bool MayRun(ClusterTopology topology, Group group, string node)
    {
        if (node == topology.Quorum.Witness)
            return false;
        var needsDirector = group.Resources.Any(resource => resource is IpResource or DirectorResource);
        if (needsDirector && !topology.MayDirect(node))
            return false;
        return group.PreferenceOf(node) is { } preference ? preference.Score >= 0 : !group.PreferredOnly;
    }

    private static string Checks(ClusterTopology topology, Group group)
    {
        var checks = (group.Conditions ?? []).Select(condition => Condition(topology, group, condition)).ToList();
        checks.AddRange(group.Resources.Where(IsMonitoredService).Select(resource => $"monitor of {resource.Name}"));
        checks.AddRange(Partners(topology, group).Where(other => other.OnEveryMember).Select(clone => $"clone {clone.Name}"));
        var services = topology.VirtualServices.Where(service => service.Group == group.Name);
        checks.AddRange(services.Where(service => CheckedServers(service) > 0).Select(ServerChecks));
        return checks.Count == 0 ? "no check of a service" : $"checks: {List(checks)}";
    }

    private static bool IsMonitoredService(Resource resource) =>
        resource is not (IpResource or DirectorResource or RouteResource or RuleResource) && resource.MonitorIntervalMs != 0;

    private static string Condition(ClusterTopology topology, Group group, NodeCondition condition)
    {
        var candidates = topology.Nodes.Select(node => node.Name).Where(node => MayRun(topology, group, node));
        var isEverywhere = condition.Nodes.Count == 0 || !candidates.Except(condition.Nodes, StringComparer.Ordinal).Any();
        return isEverywhere ? condition.Name : $"{condition.Name} (only on {List(condition.Nodes)})";
    }

    private static string ServerChecks(VirtualService service) => CheckedServers(service) == service.RealServers.Count
        ? $"real servers of {service.Name}"
        : $"some real servers of {service.Name}";

    private static int CheckedServers(VirtualService service) =>
        service.RealServers.Count(server => (server.Check ?? service.Check).Type is not (CheckType.On or CheckType.Off));

    private static string List(IEnumerable<string> names)
    {
        var all = names.ToList();
        var shown = string.Join(", ", all.Take(MostNames));
        return all.Count <= MostNames ? shown : FormattableString.Invariant($"{shown} and {all.Count - MostNames} more");
    }
}
